package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.OldLevels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"PBFT, 1", "MINBFT, 1", "PBFT, 5", "MINBFT, 5"})
    @Tag("long")
    void anOldLevelIsRaisedStraightTo8(Protocol protocol, int level) {
        try (TestCluster cluster =
                OldLevels.open(TestCluster.of(Newer::new).protocol(protocol).clients(1), level)) {
            String dir = cluster.folder().path().toString();
            cluster.awaitCaughtUp();
            assertThat(terminal.expect(0, "status", dir))
                    .contains("calls are refused at level " + level, "upgrade level " + dir + " 8");
            for (int other : new int[] {level + 1, 9}) {
                assertThat(terminal.expect(2, "upgrade", "level", dir, "" + other))
                        .contains("can only be raised to 8");
            }
            assertThat(terminal.expect(2, "upgrade", "service", dir, "1")).contains("raise the level first");

            assertThat(terminal.expect(0, "upgrade", "level", dir, "8")).contains("the level is 8 instead of " + level);

            assertThat(cluster.client(0).invoke(new byte[0]).join()).isEmpty();
            assertThat(terminal.expect(2, "upgrade", "level", dir, "8")).contains("at level 8 already");
            assertThat(terminal.expect(0, "status", dir)).doesNotContain("refused");
        }
    }

    @Test
    @Tag("long")
    void aVersionIsRaisedOnceAllCanRunIt() {
        try (TestCluster cluster = TestCluster.of(Nothing::new)
                .versions(new Versions(8, 0))
                .clients(1)
                .open()) {
            String dir = cluster.folder().path().toString();
            assertThat(terminal.expect(0, "status", dir)).contains("a raise is due", "upgrade level " + dir + " 9");
            assertThat(terminal.expect(0, "upgrade", "level", dir, "9")).contains("the level is 9 instead of 8");
            assertThat(terminal.expect(0, "status", dir)).doesNotContain("raise");
            assertThat(terminal.expect(2, "upgrade", "level", dir, "10")).contains("the newest of this release");

            for (int number = 0; number < 3; number++) {
                // Without a quorum that can run it, not even force helps.
                assertThat(terminal.expect(1, "upgrade", "service", dir, "1", "--force"))
                        .doesNotContain("--force");
                cluster.stop(number);
                cluster.start(number, new Newer());
                cluster.awaitCaughtUp();
            }
            assertThat(terminal.expect(1, "upgrade", "service", dir, "1"))
                    .contains("replica 3 runs up to level 9 and service version 0");
            cluster.stop(3);
            cluster.start(3, new Newer());
            cluster.awaitCaughtUp();

            terminal.expect(0, "upgrade", "service", dir, "1");
            assertThat(terminal.expect(0, "upgrade", dir)).contains("level 9, service version 1");
        }
    }
}
