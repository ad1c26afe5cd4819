package dev.quorate.simulator.steady;

import dev.quorate.core.Protocol;
import java.util.function.Consumer;

/** A row of the table: a run, the reference with which it is compared, and what it has to show. */
record Case(String name, Trial trial, Trial reference, Goal goal, boolean needsUsigs) {
    /** The fault of a healthy cluster. */
    static final Consumer<Testbed> NONE = testbed -> {};

    /**
     * One run. Cases that have an equal one share its measurement.
     *
     * @param fault prepares the testbed before its start
     */
    record Trial(Workload workload, Consumer<Testbed> fault) {
        Measurement measure(Setting setting) {
            Testbed testbed = new Testbed(setting, workload);
            fault.accept(testbed);
            return testbed.measure(setting.seconds().orElse(workload.seconds()));
        }
    }

    Case(String name, Trial trial, Trial reference, Goal goal) {
        this(name, trial, reference, goal, trial.workload().uiMillis() > 0);
    }

    /** A case that is compared with the same workload in a healthy cluster. */
    Case(String name, Workload workload, Goal goal, Consumer<Testbed> fault) {
        this(name, new Trial(workload, fault), new Trial(workload, NONE), goal);
    }

    /** This case, for a fault that only a replica with a USIG can have. */
    Case withUsigs() {
        return new Case(name, trial, reference, goal, true);
    }

    /** Only MinBFT has USIGs. */
    boolean appliesTo(Protocol protocol) {
        return !needsUsigs || protocol == Protocol.MINBFT;
    }
}
