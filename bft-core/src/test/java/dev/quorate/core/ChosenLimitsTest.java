package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.*;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ChosenLimitsTest {
    private static final List<String> FOUR =
            List.of("127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003", "127.0.0.1:7004");

    @TempDir
    Path dir;

    @Test
    void withLimitsDoesNotDropAChoice() {
        ClusterConfig first = ConfigAndKeys.pbft(4).atLevel(1).config();
        Limits none = first.limits().with(Limit.MAX_CALL_READS, 0);

        assertThat(first.withLimits(none)
                        .withVersions(Versions.newest(0))
                        .limits()
                        .get(Limit.MAX_CALL_READS))
                .isEqualTo(first.withLimits(none.with(Limit.PIPELINE_DEPTH, 4))
                        .withVersions(Versions.newest(0))
                        .limits()
                        .get(Limit.MAX_CALL_READS));
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUESTS_PER_SESSION", "KEYED_CALL_MIB", "MAX_PAGE_ENTRIES", "MAX_CALL_READS", "WINDOW"})
    void aNewClusterKeepsALimitThatIsSetToItsPlainDefault(Limit limit) throws Exception {
        ClusterFolder.Choices choices = ClusterFolder.Choices.of(Protocol.PBFT)
                .withLimits(Limits.defaults().with(limit, limit.defaultValue()));
        Limits made = ClusterFolder.create(dir.resolve("a"), choices, FOUR, 1, Versions.newest(0))
                .config()
                .limits();

        assertThat(made.get(limit))
                .isEqualTo(limit.defaultValue())
                .isNotEqualTo(
                        Limits.defaults().ofNewCluster(4, Versions.newest(0)).get(limit));
    }
}
