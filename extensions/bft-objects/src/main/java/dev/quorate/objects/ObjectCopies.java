package dev.quorate.objects;

import dev.quorate.core.map.ServiceCopies;
import dev.quorate.objects.hosting.HostedObjects;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The readers' copies of an {@link ObjectService}. Each is made when it is first needed, and has no entries of its own. */
final class ObjectCopies implements ServiceCopies {
    private final ObjectService service;
    private final Map<Integer, ObjectService> byReader = new ConcurrentHashMap<>();

    ObjectCopies(ObjectService service) {
        this.service = service;
    }

    @Override
    public Optional<String> sharedState() {
        return service.objects().sharedState();
    }

    @Override
    public Fields freeze() {
        HostedObjects.SharedFields fields = service.objects().shareFields();
        return (reader, map, operation) -> {
            // Taken out meanwhile, so that a half-filled copy is never used again.
            ObjectService copy = Objects.requireNonNullElseGet(byReader.remove(reader), service::copy);
            copy.objects().follow(operation.serviceVersion());
            fields.copyTo(copy.objects());
            byReader.put(reader, copy);
            return copy.serviceMap().readIn(map, () -> copy.read(operation));
        };
    }
}
