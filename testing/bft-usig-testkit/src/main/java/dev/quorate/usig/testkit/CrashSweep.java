package dev.quorate.usig.testkit;

import static org.assertj.core.api.Assertions.assertThat;

/** Crashes one USIG after no step, after one, after two and so on, until the call gets through. */
final class CrashSweep {
    private static final int MAX_STEPS = 1000;

    /** One way to bring a USIG down. */
    interface Crash {
        void hit(Trial trial) throws Exception;
    }

    private final Workbench bench;
    private final String name;
    private final Crash crash;
    private final Trial trial;

    CrashSweep(Workbench bench, String name, Crash crash) throws Exception {
        this.bench = bench;
        this.name = name;
        this.crash = crash;
        this.trial = new Trial(bench);
    }

    void throughCreateUi() throws Exception {
        boolean finished = false;
        for (int steps = 0; !finished; steps++) {
            finished = crashInCreateUi(steps);
            trial.recover(inCreateUi(steps));
            trial.assertWorks();
        }
    }

    /**
     * The first crash comes just before and just after the step that moves the counter. Every pair of steps would
     * cost hundreds of identifiers.
     */
    void throughRecovery() throws Exception {
        int moving = stepsThatMoveTheCounter();
        for (int first = Math.max(0, moving - 1); first <= moving; first++) {
            boolean finished = false;
            for (int second = 0; !finished; second++) {
                crashInCreateUi(first);
                finished = crashInRecovery(second);
                trial.recover(inCreateUi(first) + ", and another after " + second + " steps of the recovery");
                trial.confirmAllButTheLast();
            }
        }
        trial.assertWorks();
    }

    private int stepsThatMoveTheCounter() throws Exception {
        for (int steps = 0; ; steps++) {
            boolean finished = crashInCreateUi(steps);
            if (trial.recover(inCreateUi(steps)) || finished) {
                return steps;
            }
        }
    }

    /** Returns whether the call had finished. */
    private boolean crashInCreateUi(int steps) throws Exception {
        cutOffAfter(steps);
        boolean finished = trial.create().isEmpty();
        assertThat(finished && steps == 0)
                .as("createUi succeeds although cutOffAfter allows it no step")
                .isFalse();
        if (!finished) {
            bench.cutOffAfter(trial.context(), MAX_STEPS); // The device answers again.
            Expectations.assertIssuesNoMore(trial.usig());
        }
        crash.hit(trial);
        return finished;
    }

    /** Returns whether the recovery had finished. */
    private boolean crashInRecovery(int steps) throws Exception {
        cutOffAfter(steps);
        boolean finished = trial.tryToRecover().map(trial::isFinal).orElse(true);
        crash.hit(trial);
        return finished;
    }

    private void cutOffAfter(int steps) throws Exception {
        assertThat(steps).as("the steps after which a call still fails").isLessThan(MAX_STEPS);
        bench.cutOffAfter(trial.context(), steps);
    }

    private String inCreateUi(int steps) {
        return name + " after " + steps + " steps of createUi";
    }
}
