package dev.quorate.usig.testkit;

import org.junit.jupiter.api.Test;

/**
 * Tests what a USIG preserves when it crashes in the middle of a call. These tests are skipped unless
 * {@link UsigContract#cutOffAfter} is overridden; those of power losses also need {@link UsigContract#losePower}.
 */
public interface CrashContract extends HasWorkbench {
    @Test
    default void aKillAfterAnyStepLeavesNoGap() throws Exception {
        new CrashSweep(bench(), "a kill", Trial::kill).throughCreateUi();
    }

    @Test
    default void aPowerLossAfterAnyStepLeavesNoGap() throws Exception {
        new CrashSweep(bench(), "a power loss", Trial::losePower).throughCreateUi();
    }

    @Test
    default void aSecondKillDuringRecoveryLeavesNoGap() throws Exception {
        new CrashSweep(bench(), "a kill", Trial::kill).throughRecovery();
    }

    @Test
    default void aSecondPowerLossDuringRecoveryLeavesNoGap() throws Exception {
        new CrashSweep(bench(), "a power loss", Trial::losePower).throughRecovery();
    }
}
