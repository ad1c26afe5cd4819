package dev.quorate.core.smr.policy.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.smr.TestParts;
import dev.quorate.usig.UsigBudget;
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
}
