package example.readme;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Replica;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import java.io.IOException;
import java.nio.file.Path;

/** What the README shows. */
final class FromFiles {
    private FromFiles() {}

    static Replica startReplica(Path dir, int number) throws IOException {
        return new ClusterFolder(dir).start(number, ObjectService.of(Counter.class, SimpleCounter::new));
    }

    static long add(Path dir, long addend) throws IOException {
        try (BftClient client = new ClusterFolder(dir).connect(0)) { // As client 0.
            Counter counter = ObjectClient.of(Counter.class, client);
            return counter.add("visits", addend);
        }
    }
}
