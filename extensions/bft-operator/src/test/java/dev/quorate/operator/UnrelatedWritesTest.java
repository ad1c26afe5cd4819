package dev.quorate.operator;

import static dev.quorate.operator.TimerRecoveryTest.runWith;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ReplicatedService;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.StoredMap;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recovery does not list the calls whose results and entries stay as they were. */
@Tag("long")
class UnrelatedWritesTest {
    interface Names {
        void put(String key, String name);
    }

    static final class Directory implements Names {
        private final StoredMap<String, String> names = new StoredMap<>();

        @Override
        public void put(String key, String name) {
            names.put(key, name);
        }
    }

    private static ReplicatedService service() {
        return ObjectService.of(Names.class, Directory::new);
    }

    @Test
    void refusingOneNewEntryChangesNoOtherNewEntry(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(UnrelatedWritesTest::service)
                .replicas(1)
                .clientNames("honest", "bad")
                .open()) {
            try (BftClient honest = cluster.connect(0);
                    BftClient bad = cluster.connect(1)) {
                Names names = ObjectClient.of(Names.class, honest);
                names.put("a", "Ann");
                ObjectClient.of(Names.class, bad).put("x", "spam");
                List.of("b", "c", "d").forEach(key -> names.put(key, "Bob"));
            }
            cluster.killAll();
            Path old = cluster.folder().path();
            Path backup = directory.resolve("all.backup");
            runWith(UnrelatedWritesTest::service, 0, "backup", old, backup, "--stores");

            assertThat(runWith(UnrelatedWritesTest::service, 1, "recover", old, backup, "--refuse", "1@1-"))
                    .contains("Names.put by client 1")
                    .doesNotContain("Names.put by client 0");
        }
    }
}
