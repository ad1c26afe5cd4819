package dev.quorate.simulator.steady;

import dev.quorate.core.ReplicatedService;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One run. Cases that have equal trials share the measurement. */
interface Trial {
    /** Throws {@link IllegalStateException} if a replica or a client breaks. */
    Measurement measure(Setting setting);

    /**
     * A run in which each link has its own bandwidth, so that only latency counts.
     *
     * @param fault prepares the testbed before its start
     */
    record OnFastLinks(Workload workload, Consumer<Testbed> fault) implements Trial {
        /** The fault of a healthy cluster. It is one object, so that equal controls run only once. */
        static final Consumer<Testbed> NONE = testbed -> {};

        @Override
        public Measurement measure(Setting setting) {
            Testbed testbed = new Testbed(setting, workload);
            fault.accept(testbed);
            return testbed.measure(setting.seconds().orElse(workload.seconds()));
        }
    }

    /** A script for a deployment that has its own number of replicas. */
    record AtSites(Deployment deployment, Supplier<ReplicatedService> services, Consumer<SiteRun> script)
            implements Trial {
        AtSites(Deployment deployment, Consumer<SiteRun> script) {
            this(deployment, () -> new BlankResults(deployment.resultBytes()), script);
        }

        @Override
        public Measurement measure(Setting setting) {
            SiteRun run = new SiteRun(setting, deployment, services, testbed -> {});
            script.accept(run);
            return run.measurement();
        }
    }
}
