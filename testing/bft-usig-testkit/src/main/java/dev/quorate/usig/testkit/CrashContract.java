package dev.quorate.usig.testkit;

import org.junit.jupiter.api.Test;

/**
 * Tests what a USIG preserves when it crashes in the middle of a call. Most of these tests are skipped unless
 * {@link UsigContract#cutOffAfter} is overridden; those of power losses also need {@link UsigContract#losePower}.
 */
public interface CrashContract extends HasWorkbench {
    /** Needs only {@link UsigContract#losePower}. */
    @Test
    default void aPowerLossAfterACallLosesNothing() throws Exception {
        Trial trial = new Trial(bench());
        trial.losePower();
        trial.recover("a power loss");
        trial.assertWorks();
    }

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
