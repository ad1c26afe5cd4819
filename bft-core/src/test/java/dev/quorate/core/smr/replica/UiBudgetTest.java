package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.execution.ChangeKind;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UiBudgetTest extends TestParts {
    private void read(long uis) {
        parts.budget.onRead(new UsigBudget(uis, 100, 40));
    }

    private void pass(int intervals) {
        repeat(intervals, () -> bare.passInterval(false));
    }

    @Test
    void aBudgetExplainsAStallIfItIsLowOrTheReplicaSuspectsAlone() {
        assertThat(parts.budget.explainsStall(true)).isFalse();

        read(100);
        assertThat(parts.budget.explainsStall(true)).isTrue();
        assertThat(parts.budget.explainsStall(false)).isFalse();

        read(1);
        assertThat(parts.budget.explainsStall(false)).isTrue();
    }

    @Test
    void aLowBudgetExcusesAViewUntilTheViewHasSpentTheMargin() {
        read(100);
        pass(2);
        read(UsigBudget.MARGIN - 1);
        pass(1);
        bare.enter();
        pass(1);

        read(0);
        assertThat(parts.budget.excusesView()).isTrue();

        read(-1);
        assertThat(parts.budget.excusesView()).isFalse();
    }

    @Test
    void eachViewMayOverdrawAQuarterOfTheReserve() {
        read(0);
        read(-11);
        assertThat(parts.budget.isOverdrawn()).isTrue();

        bare.enter();
        read(-21);
        assertThat(parts.budget.isOverdrawn()).isFalse();

        read(-22);
        assertThat(parts.budget.isOverdrawn()).isTrue();
    }

    @Test
    void aChangeIsVerifiedOnlyOnceWhileItWaitsInThePool() {
        List<Request> verified = new ArrayList<>();
        UiBudget budget = new UiBudget(
                change -> {
                    verified.add(change);
                    return ChangeKind.INVALID;
                },
                parts.pool);
        budget.onRead(new UsigBudget(0, 100, 40));
        List<Request> changes = List.of(pooledChange(1), pooledChange(2));

        repeat(100, () -> {
            changes.forEach(budget::onRequest);
            budget.onTick();
        });
        assertThat(verified).isEqualTo(changes);

        parts.pool.drop(changes.get(0).id());
        budget.onTick();
        budget.onRequest(pooledChange(1));
        assertThat(verified).hasSize(3);
    }

    private Request pooledChange(long number) {
        Request change = new Request(new RequestId(new ClientId(0), 1, number), Bytes.EMPTY, Request.Kind.CHANGE);
        parts.pool.offer(keys.clientSealer(0).seal(change), 0);
        return change;
    }
}
