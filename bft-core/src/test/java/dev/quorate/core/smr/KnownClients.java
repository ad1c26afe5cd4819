package dev.quorate.core.smr;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.minbft.MinBftParts;
import dev.quorate.core.pbft.PbftParts;
import dev.quorate.core.smr.policy.admission.ServiceTimes;

/** Parts whose replica knows that all calls are instant, for step tests in which a primary proposes before its service answers. */
public final class KnownClients {
    private KnownClients() {}

    public static class Pbft extends PbftParts {
        @Override
        public ServiceTimes serviceTimes(ClusterConfig config) {
            return times(config);
        }
    }

    public static class MinBft extends MinBftParts {
        @Override
        public ServiceTimes serviceTimes(ClusterConfig config) {
            return times(config);
        }
    }

    private static ServiceTimes times(ClusterConfig config) {
        ServiceTimes times = new ServiceTimes(config);
        config.clients().forEach(client -> times.add(client.id(), 0, 0, 1_000));
        return times;
    }
}
