package dev.quorate.core.smr.policy.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.execution.ChangeKind;
import dev.quorate.core.wire.Forwarded;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import org.junit.jupiter.api.Test;

class ChangeVerifierTest extends TestParts {
    ChangeVerifierTest() {
        use(4, Limits.defaults());
    }

    private Verified<Request> forged(int client, long number) {
        RequestId id = new RequestId(new ClientId(client), 1, number);
        return keys.clientSealer(client).seal(new Request(id, Bytes.EMPTY, Request.Kind.CHANGE));
    }

    @Test
    void eachClientGetsOneVerificationInAStatusInterval() {
        assertThat(parts.changes.kindOf(forged(0, 1))).contains(ChangeKind.INVALID);
        assertThat(parts.changes.kindOf(forged(0, 2))).isEmpty();
        assertThat(parts.changes.kindOf(forged(0, 1))).as("a repeat").contains(ChangeKind.INVALID);
        assertThat(parts.changes.kindOf(forged(1, 1))).contains(ChangeKind.INVALID);

        parts.changes.onTick();
        assertThat(parts.changes.kindOf(forged(0, 2))).contains(ChangeKind.INVALID);
    }

    @Test
    void aClientCannotUseUpTheTurnOfARequestThatABackupForwards() {
        parts.changes.kindOf(forged(0, 1));
        assertThat(parts.changes.kindOf(Forwarded.of(forged(0, 2)))).contains(ChangeKind.INVALID);
    }
}
