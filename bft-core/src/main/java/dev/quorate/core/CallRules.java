package dev.quorate.core;

/**
 * What decides the outcome of a call, beside the service. It is the same at every replica for one position.
 *
 * @param level of Quorate's rules: see {@link Versions}
 * @param limits those of the cluster, such as {@link Limit#MAX_RESULT_BYTES}
 */
public record CallRules(int level, Limits limits) {
    /** Those of the first level, with the default limits. */
    public static final CallRules FIRST = new CallRules(Versions.FIRST.level(), Limits.defaults());

    /** Those that a configuration sets. */
    public static CallRules of(ClusterConfig config) {
        return new CallRules(config.versions().level(), config.limits());
    }

    /** Those of a cluster that is founded with this release. */
    public static CallRules newest() {
        return new CallRules(Versions.newestLevel(), Limits.defaults().forNewCluster(Versions.newest()));
    }

    /** Whether a feature is in force. */
    public boolean has(Versions.Feature feature) {
        return new Versions(level, 0).has(feature);
    }

    /** Whether calls have a budget. Then one that changes the state is also undone if its result is too large. */
    public boolean hasBudget() {
        return limits.hasBudget();
    }

    /** The size of the largest result that a client can get. */
    public int maxResultBytes() {
        return limits.get(Limit.MAX_RESULT_BYTES);
    }
}
