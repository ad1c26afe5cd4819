package dev.quorate.core.runtime;

import static dev.quorate.core.runtime.RealUsigs.accepts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ConfigException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Under an earlier release a replica rejoined with a new USIG of which the configuration says nothing. */
class EarlierUsigsTest {
    private static final ReplicaId REJOINED = new ReplicaId(2);

    /** A cell of the release of commit 4e7a5d6, in which one had. */
    private static final Bytes CELL =
            Bytes.fromHex("0000003407656432353531390000000000000001002025d265d05ff954e261844525fef2ba"
                    + "3e90fa251723a1366307630133de326a580000");

    private static final UsigIdentity NEW = new UsigIdentity(
            "ed25519",
            1,
            Bytes.fromHex("25d265d05ff954e261844525fef2ba3e90fa251723a1366307630133de326a58"),
            Bytes.EMPTY);

    @TempDir
    private Path directory;

    private RealUsigs atLevel1(String counter) throws IOException {
        RealUsigs cluster = new RealUsigs(directory, counter);
        cluster.config = cluster.config.withVersions(Versions.FIRST);
        return cluster;
    }

    private static UsigIdentity usig(ReplicaLifecycle replica, ReplicaId of) {
        return replica.membership().config().usig().orElseThrow().identity(of);
    }

    @Test
    void thatOneCountsAndTheOneBeforeCanBeRead() throws IOException {
        RealUsigs cluster = atLevel1("synced");
        cluster.append(new LogEntry.Cell("usigs-of-2", CELL));

        try (ReplicaLifecycle replica = cluster.open()) {
            assertThat(usig(replica, REJOINED)).isEqualTo(NEW);
            assertThat(usig(replica, new ReplicaId(1)).epoch()).isZero();
            assertThat(accepts(replica, cluster.sentBy(2, cluster.config))).isTrue();
        }
    }

    @Test
    void soItIsForOneThatHasForgottenEverythingElse() throws IOException {
        RealUsigs cluster = atLevel1("volatile");
        cluster.append(new LogEntry.Cell("usigs-of-2", CELL));

        for (boolean hasLostStore : new boolean[] {false, true, true}) {
            try (ReplicaLifecycle replica = cluster.open()) {
                assertThat(replica.takeFirstEvent().hasLostStore()).isEqualTo(hasLostStore);
                assertThat(usig(replica, REJOINED)).isEqualTo(NEW);
            }
        }
    }

    /** Otherwise a replica would have two counters there. */
    @Test
    void inALaterEpochOnlyTheUsigOfItsConfigurationCounts() throws IOException {
        RealUsigs cluster = atLevel1("synced");
        Bytes older = cluster.renew(2, 1).encode();
        cluster.append(new LogEntry.Cell(
                "usigs-of-2",
                Bytes.wrap(ByteBuffer.allocate(4 + older.length())
                        .putInt(older.length())
                        .put(older.toArray())
                        .array())));
        cluster.rejoined(2, new UsigIdentity("ed25519", 2, NEW.key(), Bytes.EMPTY), false);

        try (ReplicaLifecycle replica = cluster.open()) {
            assertThat(accepts(replica, cluster.sentBy(2, cluster.config))).isFalse();
        }
    }

    /** It may have begun one and never used it: then nobody else knows it. */
    @Test
    void itsOwnCountsIfItHasUsedIt() throws IOException {
        RealUsigs cluster = atLevel1("synced");
        cluster.append(new LogEntry.Cell("begun", Bytes.EMPTY));
        UsigIdentity own = cluster.renew(0, 1);
        assertThatThrownBy(cluster::open).isInstanceOf(ConfigException.class).hasMessageContaining("generation 1");

        cluster.append(new LogEntry.Logged(SequenceNumber.ZERO, cluster.sentBy(0, cluster.config)));

        try (ReplicaLifecycle replica = cluster.open()) {
            assertThat(usig(replica, RealUsigs.SELF)).isEqualTo(own);
        }
    }
}
