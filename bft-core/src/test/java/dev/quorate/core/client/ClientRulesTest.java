package dev.quorate.core.client;

import static dev.quorate.core.Unsigned.checkpoint;
import static dev.quorate.core.Unsigned.handover;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestCluster;
import dev.quorate.core.View;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Inspection;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientRulesTest {
    private static final ReplicaId SENDER = new ReplicaId(0);
    private static final RequestId REQUEST = new RequestId(new ClientId(0), 1, 1);

    private final ClientRules rules = new ClientRules(TestCluster.pbft(4).config());

    @Test
    void aClientTakesOnlyAnswers() {
        Result result = Result.ok(Bytes.EMPTY);
        SequenceNumber at = SequenceNumber.ZERO;
        ReplicaStatus status = new ReplicaStatus(
                SENDER, View.ZERO, SENDER, at, at, at, 0, List.of(), 0, 0, 0, Optional.empty(), Optional.empty());

        assertThat(rules.violation(new Reply(SENDER, View.ZERO, REQUEST, result)))
                .isEmpty();
        assertThat(rules.violation(new ReadReply(SENDER, REQUEST, at, Answer.whole(result))))
                .isEmpty();
        assertThat(rules.violation(new Inspection(SENDER, 1, status))).isEmpty();
        assertThat(rules.violation(checkpoint(0, 64))).contains(RejectionReason.NOT_PERMITTED);
    }

    @Test
    void aClientBelievesOnlyAQuorumThatItsEpochHasEnded() {
        assertThat(rules.violation(handover(3))).isEmpty();
        assertThat(rules.violation(handover(2))).contains(RejectionReason.BAD_CERTIFICATE);
    }
}
