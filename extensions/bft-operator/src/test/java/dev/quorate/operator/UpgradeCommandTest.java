package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.junit.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class UpgradeCommandTest {
    private final Terminal terminal = new Terminal();

    private static final class Newer extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            return new byte[0];
        }

        @Override
        public int newestServiceVersion() {
            return 1;
        }
    }

    @Test
    @Tag("long")
    void aVersionIsRaisedOnceAllCanRunIt() {
        try (TestCluster cluster =
                TestCluster.of(Nothing::new).versions(Versions.FIRST).clients(1).open()) {
            String dir = cluster.folder().path().toString();
            assertThat(terminal.expect(2, "upgrade", "service", dir, "1")).contains("raise the level first");
            assertThat(terminal.expect(2, "upgrade", "level", dir, "3")).contains("can only be raised to 2");
            assertThat(terminal.expect(0, "upgrade", "level", dir, "2")).contains("the level is 2 instead of 1");
            assertThat(terminal.expect(2, "upgrade", "level", dir, "2")).contains("at level 2 already");
            assertThat(terminal.expect(0, "upgrade", "level", dir, "3")).contains("the level is 3 instead of 2");
            assertThat(terminal.expect(0, "upgrade", "level", dir, "4")).contains("the level is 4 instead of 3");
            assertThat(terminal.expect(0, "upgrade", "level", dir, "5")).contains("the level is 5 instead of 4");
            assertThat(terminal.expect(0, "upgrade", "level", dir, "6")).contains("the level is 6 instead of 5");
            assertThat(terminal.expect(0, "upgrade", "level", dir, "7")).contains("the level is 7 instead of 6");
            assertThat(terminal.expect(0, "status", dir)).contains("a raise is due", "upgrade level " + dir + " 8");
            assertThat(terminal.expect(0, "upgrade", "level", dir, "8")).contains("the level is 8 instead of 7");
            assertThat(terminal.expect(0, "status", dir)).doesNotContain("raise");
            assertThat(terminal.expect(2, "upgrade", "level", dir, "9")).contains("the newest of this release");

            for (int number = 0; number < 3; number++) {
                // Without a quorum that can run it, not even force helps.
                assertThat(terminal.expect(1, "upgrade", "service", dir, "1", "--force"))
                        .doesNotContain("--force");
                cluster.stop(number);
                cluster.start(number, new Newer());
                cluster.awaitCaughtUp();
            }
            assertThat(terminal.expect(1, "upgrade", "service", dir, "1"))
                    .contains("replica 3 runs up to level 8 and service version 0");
            cluster.stop(3);
            cluster.start(3, new Newer());
            cluster.awaitCaughtUp();

            terminal.expect(0, "upgrade", "service", dir, "1");
            assertThat(terminal.expect(0, "upgrade", dir)).contains("level 8, service version 1");
        }
    }
}
