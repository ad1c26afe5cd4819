package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireFixture.CONFIG;
import static dev.quorate.core.wire.WireFixture.DIGEST;
import static dev.quorate.core.wire.WireFixture.RENEWED;
import static dev.quorate.core.wire.WireFixture.fromClient;
import static dev.quorate.core.wire.WireFixture.fromReplica;
import static dev.quorate.core.wire.WireFixture.replica;
import static dev.quorate.core.wire.WireFixture.seal;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Prepare;
import dev.quorate.crypto.Bytes;
import org.junit.jupiter.api.Test;

/** Which frames pass for a PREPARE before their signatures are verified. */
class ClaimedPrepareTest {
    private final MessageValidator validator = WireFixture.validator(CONFIG);
    private final Prepare vote = new Prepare(replica(1), new View(4), new SequenceNumber(9), DIGEST);

    @Test
    void onlyItsSenderCanClaimAPrepare() {
        Bytes frame = seal(vote).frame();

        assertThat(validator.claimedPrepare(frame, fromReplica(1))).contains(vote);
        assertThat(validator.claimedPrepare(frame, fromReplica(2))).isEmpty();
        assertThat(validator.claimedPrepare(frame, fromClient(1))).isEmpty();
    }

    @Test
    void aPrepareOfAnotherEpochIsNoClaim() {
        assertThat(validator.claimedPrepare(RENEWED.replicaSealer(1).seal(vote).frame(), fromReplica(1)))
                .isEmpty();
    }

    @Test
    void anotherMessageIsNoClaim() {
        Commit commit = new Commit(vote.replica(), vote.view(), vote.sequenceNumber(), DIGEST);

        assertThat(validator.claimedPrepare(seal(commit).frame(), fromReplica(1)))
                .isEmpty();
    }
}
