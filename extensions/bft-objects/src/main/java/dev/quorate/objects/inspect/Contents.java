package dev.quorate.objects.inspect;

import dev.quorate.core.ReplicatedService;
import dev.quorate.core.wrapper.ServiceWrapper;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.table.Tables;
import java.util.List;
import java.util.Optional;

/** The interfaces, collections and indexes of a service's code. */
public record Contents(List<Class<?>> interfaces, Tables tables) {
    /** Empty unless the service consists of replicated objects, with or without wrappers. */
    public static Optional<Contents> of(ReplicatedService service) {
        return ServiceWrapper.find(service, ObjectService.class).map(ObjectService::contents);
    }
}
