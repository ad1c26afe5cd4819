package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.execution.CatchUp;
import dev.quorate.core.smr.policy.link.Sources;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Safety code does not rely on what policy answers (docs/internals/architecture.md, "Safety and policy"). */
class FaultyPolicyTest extends TestParts {
    static final CatchUp.Log EMPTY_LOG = new CatchUp.Log() {
        @Override
        public Optional<Digest> decided(SequenceNumber at) {
            return Optional.empty();
        }

        @Override
        public Optional<Batch> batch(SequenceNumber at, Digest digest) {
            return Optional.empty();
        }
    };

    @Test
    void theSourcesOfAFetchDoNotDecideHowManyReportsProveACommit() {
        Sources trusting = Sources.ofReplica(keys.config(), SELF, 1, parts.inTransit, any -> true, any -> false);
        CatchUp catchUp = new CatchUp(
                SELF, trusting, 2, false, parts.sealer, parts.window, parts.execution, parts.effects, parts.limits);
        List<Digest> digests = List.of(batch(1).digest());

        assertThat(catchUp.onCommitted(sealed(new Committed(id(2), seq(1), digests)), EMPTY_LOG))
                .isEmpty();
        assertThat(catchUp.onCommitted(sealed(new Committed(id(3), seq(1), digests)), EMPTY_LOG))
                .hasSize(1);
    }

    @Test
    void anAdmissionIsNeverSentAsTheResultOfAWrite() {
        RequestId write = request(0, 1, 1).message().id();
        parts.admissions.add(write, new Reservation(write, 1));

        List<RequestId> answered = bare.handle(new Event.ClockRead(0)).stream()
                .filter(Effect.SendToClient.class::isInstance)
                .map(effect -> ((Effect.SendToClient) effect)
                        .reply()
                        .as(Reply.class)
                        .message()
                        .request())
                .toList();

        assertThat(answered).singleElement().matches(RequestId::isQuestion);
    }

    @Test
    void aListenerCannotChangeWhichRequestsGetTheResultsOfABatch() {
        parts.execution.whenScheduled(List::clear);

        assertThatThrownBy(() -> schedule(batch(1))).isInstanceOf(UnsupportedOperationException.class);
    }
}
