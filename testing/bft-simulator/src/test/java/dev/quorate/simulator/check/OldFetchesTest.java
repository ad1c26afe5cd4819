package dev.quorate.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import org.junit.jupiter.api.Test;

class OldFetchesTest {
    private static final ReplicaId OTHER = new ReplicaId(0);
    private static final ReplicaId SOURCE = new ReplicaId(1);
    private static final ReplicaId ASKER = new ReplicaId(2);
    private static final SequenceNumber AT = new SequenceNumber(8);
    private static final long ARRIVAL = 1_000;
    private static final Batch BATCH = Batches.nullBatch();
    private static final Bytes CONTENT = Observations.bytes("state");
    private static final FetchState FETCH = new FetchState(ASKER, AT, 0, List.of());
    private static final StatePart PART = new StatePart(SOURCE, AT, 0, CONTENT);

    private final OldFetches fetches = new OldFetches();

    private void arrives(Message fetch) {
        fetches.add(new Peer.OfReplica(ASKER), new Peer.OfReplica(SOURCE), fetch, ARRIVAL);
    }

    private boolean excuses(ReplicaId from, ReplicaId to, Message answer) {
        return fetches.removeAnsweredBy(new Peer.OfReplica(from), new Peer.OfReplica(to), answer, ARRIVAL);
    }

    private boolean excuses(Message answer) {
        return excuses(SOURCE, ASKER, answer);
    }

    @Test
    void eachFetchExcusesOneAnswer() {
        arrives(FETCH);
        arrives(FETCH);

        assertThat(List.of(excuses(PART), excuses(PART), excuses(PART))).containsExactly(true, true, false);
    }

    @Test
    void aFetchExcusesNothingOnAnotherLink() {
        arrives(FETCH);

        assertThat(excuses(OTHER, ASKER, PART)).isFalse();
        assertThat(excuses(SOURCE, OTHER, PART)).isFalse();
        assertThat(excuses(ASKER, SOURCE, PART)).isFalse();
        assertThat(excuses(PART)).isTrue();
    }

    @Test
    void aFetchExcusesNoOtherPart() {
        arrives(FETCH);

        assertThat(excuses(new StatePart(SOURCE, AT, 1, CONTENT))).isFalse();
        assertThat(excuses(new StatePart(SOURCE, AT.next(), 0, CONTENT))).isFalse();
        assertThat(excuses(PART)).isTrue();
    }

    @Test
    void aFetchOfABatchExcusesOnlyThatBatchAtItsPosition() {
        BatchBody body = new BatchBody(SOURCE, AT, BATCH);
        arrives(new FetchBatch(ASKER, AT, Digest.sha256(CONTENT)));
        arrives(new FetchBatch(ASKER, AT.next(), BATCH.digest()));
        assertThat(excuses(body)).isFalse();

        arrives(new FetchBatch(ASKER, AT, BATCH.digest()));
        assertThat(List.of(excuses(body), excuses(body))).containsExactly(true, false);
    }

    @Test
    void whatWasSentBeforeAFetchArrivedDoesNotAnswerIt() {
        arrives(FETCH);

        assertThat(fetches.removeAnsweredBy(new Peer.OfReplica(SOURCE), new Peer.OfReplica(ASKER), PART, ARRIVAL - 1))
                .isFalse();
        assertThat(excuses(PART)).isTrue();
    }
}
