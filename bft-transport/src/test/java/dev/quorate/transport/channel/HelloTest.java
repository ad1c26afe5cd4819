package dev.quorate.transport.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limits;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.testing.ClusterKeys;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas of this release meet those of earlier ones. */
class HelloTest {
    private static ClusterConfig at(int level) {
        return ClusterKeys.of(4, 1, Limits.defaults()).config().withVersions(new Versions(level, 0));
    }

    private static Hello ofEarlierReplica(ClusterConfig config) {
        ByteBuffer cluster = ByteBuffer.allocate(16)
                .put(config.clusterId().toArray(), 0, 8)
                .put(config.fingerprint().toArray(), 0, 8);
        return new Hello(3, Bytes.wrap(cluster.array()), config.epoch().code(), Verdict.WELCOME);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7})
    void atAnOldLevelAnEarlierReplicaIsRefusedWithTheCause(int level) {
        ClusterConfig config = at(level);
        Hello own = Hello.ofReplica(config);

        assertThat(ofEarlierReplica(config).refusedBy(own, true).orElseThrow().detail())
                .contains("another release", "raise the level");
        assertThat(own.refusedBy(own, true)).isEmpty();
        assertThat(Hello.of(config, 0).refusedBy(own, false)).isEmpty();
    }

    /** It would refuse the jump to level 8, which this release accepts. */
    @Test
    void soIsOneOfRelease2ThatAwaitsItsOwnRaise() {
        ClusterConfig config = at(6);
        ByteBuffer cluster = ByteBuffer.wrap(ofEarlierReplica(config).cluster().toArray());
        cluster.putLong(8, ~cluster.getLong(8));
        Hello inverted =
                new Hello(3, Bytes.wrap(cluster.array()), config.epoch().code(), Verdict.WELCOME);

        assertThat(inverted.refusedBy(Hello.ofReplica(config), true)
                        .orElseThrow()
                        .detail())
                .contains("another release");
    }

    @Test
    void atThePreviousReleasesLevelBothSendTheSame() {
        ClusterConfig config = at(Versions.oldestLevel());

        assertThat(Hello.ofReplica(config)).isEqualTo(ofEarlierReplica(config));
    }
}
