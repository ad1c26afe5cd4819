package dev.quorate.simulator.determinism;

import dev.quorate.core.MapService;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateView;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Creates and inspects the service of a replay. Child JVMs get a deep copy of this object. */
@FunctionalInterface
public interface ReplaySubject {
    /** Creates the service in its initial state. */
    ReplicatedService create();

    /** Returns the state outside the service's map, by the names that reports use. */
    default Map<String, Bytes> fields(ReplicatedService service) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SnapshotWriter out = new SnapshotWriter(bytes, service.newestServiceVersion());
        if (ForwardingService.unwrap(service) instanceof MapService onMap) {
            try (StateView fields = onMap.serviceMap().freezeFields()) {
                fields.write(out);
            }
        } else {
            service.snapshot(out);
        }
        return Map.of("the snapshot", Bytes.wrap(bytes.toByteArray()));
    }

    /** Returns the {@linkplain TimerSource#nameOf names} of the service's timer handlers, if they are known. */
    default List<String> timerNames(ReplicatedService service) {
        return List.of();
    }
}
