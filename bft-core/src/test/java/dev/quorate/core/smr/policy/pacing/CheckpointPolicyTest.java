package dev.quorate.core.smr.policy.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.TestParts;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What waits after the checkpoint at 4, which has held up the service for ten status intervals. */
class CheckpointPolicyTest extends TestParts {
    private static final ClientId BULK = new ClientId(1);
    private static final int COOL_DOWN = 20;

    private final CheckpointPolicy policy = parts.checkpointPolicy;

    private long lagTicks = 10;

    CheckpointPolicyTest() {
        executeUpTo(4);
        serve(10);
        stable(4);
        parts.coolDown.onStable();
    }

    private void call(ClientId client, int bytes) {
        policy.onScheduled(List.of(new Request(new RequestId(client, 1, 1), Bytes.wrap(new byte[bytes]))));
    }

    private void tick() {
        parts.coolDown.onTick(lagTicks);
        policy.onTick();
    }

    private void serve(int ticks) {
        repeat(ticks, () -> {
            call(new ClientId(0), 1);
            tick();
        });
    }

    private boolean grants(CheckpointPolicy.Reason reason) {
        policy.request(reason, seq(5));
        return policy.target(seq(4)).equals(seq(8));
    }

    @ParameterizedTest
    @EnumSource
    void everyReasonWaitsForTheCoolDown(CheckpointPolicy.Reason reason) {
        serve(COOL_DOWN - 1);
        assertThat(grants(reason)).isFalse();

        serve(1);
        assertThat(grants(reason)).isTrue();
    }

    @Test
    void aStateThatIsWrittenInTheBackgroundHoldsNobodyBackAndExcusesNothing() {
        lagTicks = 0;
        serve(3 * COOL_DOWN);
        executeUpTo(9);
        call(BULK, 2 << 20);
        serve(20);
        assertThat(policy.holdsBack(BULK, seq(10))).isFalse();

        stable(8);
        parts.coolDown.onStable();
        serve(1);
        assertThat(policy.heldTicks(BULK)).isZero();
    }

    @Test
    void aBulkClientIsHeldBackDuringTheCoolDownAndExcusesThePrimaryForLonger() {
        call(BULK, 2 << 20);
        assertThat(policy.holdsBack(BULK, seq(5))).isTrue();
        assertThat(policy.holdsBack(new ClientId(0), seq(5))).isFalse();

        serve(COOL_DOWN);
        assertThat(policy.holdsBack(BULK, seq(5))).isFalse();
        assertThat(policy.holdsBack(BULK, seq(9)))
                .as("behind the next checkpoint")
                .isTrue();
        assertThat(policy.heldTicks(BULK)).isBetween(38L, 40L);
        serve(COOL_DOWN);
        assertThat(policy.heldTicks(BULK)).isZero();
    }

    @Test
    void aBulkClientThatIsAloneIsNotHeldBack() {
        repeat(4, () -> {
            call(BULK, 2 << 20);
            tick();
        });

        assertThat(policy.holdsBack(BULK, seq(5))).isFalse();
    }

    @Test
    void aBulkRequestThatIsHeldBackHidesNoSilenceTowardsOthers() {
        call(BULK, 2 << 20);
        serve(1);
        parts.pool.offer(request(BULK.value(), 1, 1), 0);
        parts.pool.tick();
        parts.pool.offer(request(0, 1, 1), 0);

        repeat((int) parts.synchronizer.timeoutTicks() + 2, () -> {
            parts.pool.tick();
            parts.waits.onTick(seq(0));
        });

        assertThat(parts.synchronizer.suspectsAlone()).isTrue();
    }
}
