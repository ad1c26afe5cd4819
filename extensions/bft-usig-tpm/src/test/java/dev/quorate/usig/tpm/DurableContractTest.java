package dev.quorate.usig.tpm;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The overrides only move the slowest tests out of the gate. */
@Tag("long")
@SuppressWarnings("JUnitMethodInvoked") // It overrides inherited tests, to tag or wrap them.
class DurableContractTest extends SwtpmContract {
    @Override
    Mode mode() {
        return Mode.DURABLE;
    }

    @Test
    @Tag("long")
    @Override
    public void aSecondKillDuringRecoveryLeavesNoGap() throws Exception {
        super.aSecondKillDuringRecoveryLeavesNoGap();
    }

    @Test
    @Tag("long")
    @Override
    public void aSecondPowerLossDuringRecoveryLeavesNoGap() throws Exception {
        super.aSecondPowerLossDuringRecoveryLeavesNoGap();
    }

    @Test
    @Tag("long")
    @Override
    public void aVerifierMayBeUsedByManyThreads() throws Exception {
        super.aVerifierMayBeUsedByManyThreads();
    }
}
