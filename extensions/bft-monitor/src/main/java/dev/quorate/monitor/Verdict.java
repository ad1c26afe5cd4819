package dev.quorate.monitor;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.ClusterHealth.State;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The dashboard's banner. It differs from {@link ClusterHealth} only where a replica is known to lie: no call can count on that one,
 * however ready it is.
 *
 * @param reasons one for each replica that has a problem, and then the missing links; empty only if the cluster is healthy
 */
record Verdict(State state, String summary, List<String> reasons) {
    /** @param shown a replica's health as the page shows it */
    static Verdict of(
            ClusterConfig cluster,
            ClusterHealth health,
            Map<ReplicaId, ReplicaStatus> answers,
            Function<ReplicaId, ReplicaHealth> shown,
            Predicate<ReplicaId> lies) {
        List<String> reasons = Stream.concat(
                        cluster.replicas().stream()
                                .flatMap(replica -> problemOf(replica, health, answers, shown, lies).stream()),
                        health.missingLinks().stream().map(health::describe))
                .toList();
        long working = health.ready().stream().filter(lies.negate()).count();
        String count = working + " of " + cluster.n() + " replicas work, and " + health.quorum() + " are needed. ";
        if (working < health.quorum()) {
            return new Verdict(State.UNAVAILABLE, count + "Calls are stuck.", reasons);
        }
        String outlook = working == health.quorum() ? ", but the next fault stops it." : ".";
        return new Verdict(
                reasons.isEmpty() ? State.HEALTHY : State.DEGRADED,
                count + "The cluster serves calls" + outlook,
                reasons);
    }

    /** The most lasting problem comes first, so that the banner does not change with a liar's passing states. */
    private static Optional<String> problemOf(
            ReplicaInfo replica,
            ClusterHealth health,
            Map<ReplicaId, ReplicaStatus> answers,
            Function<ReplicaId, ReplicaHealth> shown,
            Predicate<ReplicaId> lies) {
        ReplicaId id = replica.id();
        String name = "replica " + replica.number();
        if (lies.test(id)) {
            return Optional.of(name + " lies");
        }
        return Optional.ofNullable(answers.get(id))
                .flatMap(ReplicaStatus::trouble)
                .map(Object::toString)
                .or(() -> Optional.of(shown.apply(id))
                        .filter(own -> !own.isReady())
                        .map(ReplicaHealth::description))
                .map(clause -> name + ": " + clause)
                .or(() -> Optional.of(name + " has misbehaved within the last hour")
                        .filter(_ -> health.isFaulty(id)));
    }
}
