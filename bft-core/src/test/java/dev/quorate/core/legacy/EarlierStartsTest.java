package dev.quorate.core.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.execution.ProtocolState;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Logs of earlier releases have to replay to the same states. K = 4, L = 8. */
class EarlierStartsTest {
    private static final ReplicaId PRIMARY = new ReplicaId(0);
    private static final SequenceNumber LATER = new SequenceNumber(20);

    private final ClusterConfig config = ConfigAndKeys.of(
                    Protocol.MINBFT,
                    3,
                    1,
                    Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8))
            .atLevel(1)
            .config();
    private final ProtocolState starts = new CompatibleMinBft().protocolState(config);

    private static StableCertificate certificate(long at, long counter) {
        List<StreamPosition> streams = Collections.nCopies(3, new StreamPosition(counter, Optional.empty()));
        Checkpoint checkpoint = new Checkpoint(PRIMARY, new SequenceNumber(at), Digest.sha256(), streams);
        return new StableCertificate(Collections.nCopies(2, new Signed<>(checkpoint, Bytes.EMPTY)));
    }

    @Test
    void aStableCountsLikeAStartsButOnlyIfItIsNewer() {
        ProtocolState expected = new CompatibleMinBft().protocolState(config);
        expected.execute(new MinStarts(PRIMARY, certificate(8, 20)));

        starts.execute(new Stable(PRIMARY, certificate(8, 20)));
        starts.execute(new Stable(PRIMARY, certificate(8, 30)));
        starts.execute(new Stable(PRIMARY, certificate(4, 40)));

        assertThat(starts.snapshot(LATER)).isEqualTo(expected.snapshot(LATER)).isNotEqualTo(Bytes.EMPTY);
    }

    @Test
    void withoutStartsALongEpochEndsOnlyInTheNextWindow() {
        assertThat(starts.earliestEnd(new SequenceNumber(16))).isEqualTo(new SequenceNumber(16));
        assertThat(starts.earliestEnd(LATER)).isEqualTo(new SequenceNumber(25));

        starts.execute(new MinStarts(PRIMARY, certificate(16, 17)));

        assertThat(starts.earliestEnd(LATER)).isEqualTo(LATER);
    }
}
