package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.legacy.CompatibleMinBft;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.minbft.StoreGaps;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Up to the last view of an earlier release, votes count without a signed beginning, but in the first epoch only. */
class UnsignedViewTest {
    private static final ReplicaId SELF = new ReplicaId(1);
    private static final View VIEW = new View(4);

    private final EndedEpochs epochs = new EndedEpochs(
            ConfigAndKeys.of(Protocol.MINBFT, 3, 1, Limits.defaults()).atLevel(1));

    @TempDir
    private Path directory;

    /** The replica has voted in a view of which its store has no beginning. */
    private void voteInTheEarlierRelease() throws IOException {
        Batch batch = Batches.nullBatch();
        SequenceNumber at = epochs.now().config().epoch().begin().next();
        Bytes vote = epochs.now()
                .replicaSealer(1)
                .seal(new MinPrepare(SELF, VIEW, at, batch.digest(), 0, Optional.of(batch)))
                .frame();
        try (ReplicaStore store = FileStore.in(directory)
                .open(new StoreOwner(epochs.now().config().clusterId(), SELF))
                .store()) {
            store.append(List.of(new LogEntry.Logged(new SequenceNumber(500), vote)));
        }
    }

    private ReplicaLifecycle start() throws IOException {
        return new TestPlatform(TestUsigs.of(1))
                .open(epochs.now().config(), epochs.now().replica(1), FileStore.in(directory), true);
    }

    private View lastUnsigned() throws IOException {
        try (ReplicaLifecycle replica = start()) {
            StoreGaps gaps =
                    new CompatibleMinBft().gaps(replica.membership().config().epoch(), replica.takeFirstEvent());
            View last = View.ZERO;
            while (gaps.assumedBeginning(last.next()).isPresent()) {
                last = last.next();
            }
            return last;
        }
    }

    @Test
    void itIsKnownAfterEachRestart() throws IOException {
        voteInTheEarlierRelease();

        assertThat(lastUnsigned()).isEqualTo(VIEW);
        assertThat(lastUnsigned()).isEqualTo(VIEW);
    }

    /** It was away when the epoch ended, and is started with the newer configuration. */
    @Test
    void inAnEpochThatBeganWithoutTheReplicaThereIsNone() throws IOException {
        voteInTheEarlierRelease();
        assertThat(lastUnsigned()).isEqualTo(VIEW);
        epochs.change(3);

        assertThat(lastUnsigned()).isEqualTo(View.ZERO);
    }
}
