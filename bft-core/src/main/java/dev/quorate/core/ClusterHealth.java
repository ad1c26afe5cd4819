package dev.quorate.core;

import dev.quorate.core.health.Links;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The health of a whole cluster, derived from its replicas' answers to {@link BftClient#inspect}. Immutable.
 *
 * <p>Up to <i>f</i> answers may be false. A claim about another replica counts only if <i>f</i>+1 replicas make it, so Byzantine
 * replicas cannot discredit a correct one; they can only make themselves and their own links look unhealthy. The cluster is
 * available only if a quorum is ready, and every quorum includes a correct replica.
 */
public final class ClusterHealth {
    /** The overall health of a cluster. */
    public enum State {
        /** All replicas are ready and hear each other, none needs an operator (see {@link Trouble}), and none was detected misbehaving. */
        HEALTHY,
        /** A quorum is ready, so the cluster serves requests. It tolerates fewer faults than it should. */
        DEGRADED,
        /** Too few replicas are ready to form a quorum. */
        UNAVAILABLE;

        /** Returns the name used in output, such as {@code healthy}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The link between two replicas, of which the first has the lower id. */
    public record Link(ReplicaId one, ReplicaId other) {}

    private final ClusterConfig config;
    private final Links links = new Links(this::hears);
    private final Map<ReplicaId, ReplicaStatus> answers;

    private ClusterHealth(ClusterConfig config, Map<ReplicaId, ReplicaStatus> answers) {
        this.config = config;
        this.answers = Map.copyOf(answers);
    }

    /**
     * Evaluates a cluster's health.
     *
     * @param answers the status of each replica that answered
     */
    public static ClusterHealth of(ClusterConfig config, Map<ReplicaId, ReplicaStatus> answers) {
        return new ClusterHealth(config, answers);
    }

    /**
     * Returns whether the other replicas form a quorum without this one, as far as this one can tell. A replica that is blocked
     * or has stopped hears nobody, so it cannot tell. The others must also hear each other.
     */
    public static boolean mayStop(ClusterConfig config, ReplicaStatus own) {
        long others = own.workingPeers().stream()
                .filter(peer ->
                        own.connectedReplicas().contains(peer) && !own.faulty().contains(peer))
                .count();
        return own.health() != ReplicaHealth.STALLED
                && Math.min(others, own.details().linkedPeers().orElse(config.n()))
                        >= config.protocol().quorum(config.n());
    }

    /**
     * Returns whether a quorum of the other replicas are ready and hear each other, not counting those that have been detected
     * misbehaving.
     */
    public boolean mayStop(ReplicaId replica) {
        List<ReplicaId> others = ready().stream()
                .filter(other -> !other.equals(replica) && !isFaulty(other))
                .toList();
        return links.largestGroup(others) >= quorum();
    }

    /** Returns the pairs of ready replicas of which one does not hear the other. */
    public List<Link> missingLinks() {
        List<ReplicaId> ready = ready();
        return ready.stream()
                .flatMap(one -> ready.stream()
                        .filter(other -> one.compareTo(other) < 0 && links.isMissing(one, other))
                        .map(other -> new Link(one, other)))
                .toList();
    }

    private boolean hears(ReplicaId replica, ReplicaId peer) {
        ReplicaStatus status = answers.get(replica);
        return status.connectedReplicas().contains(peer)
                && status.workingPeers().contains(peer);
    }

    public State state() {
        if (!isAvailable()) {
            return State.UNAVAILABLE;
        }
        return ready().size() == config.n()
                        && members().noneMatch(this::isFaulty)
                        && missingLinks().isEmpty()
                        && answers.values().stream()
                                .allMatch(own -> own.trouble().isEmpty())
                ? State.HEALTHY
                : State.DEGRADED;
    }

    /** Returns whether a quorum is ready. */
    public boolean isAvailable() {
        return ready().size() >= quorum();
    }

    /**
     * Returns whether a quorum executes and answers calls. Use this for routing, because a faulty primary can make correct
     * replicas abstain.
     */
    public boolean isServing() {
        return members().map(this::health).filter(ReplicaHealth::isServing).count() >= quorum();
    }

    /** Returns the number of replicas that must be ready. */
    public int quorum() {
        return config.protocol().quorum(config.n());
    }

    /** Returns the replicas that are ready, in id order. */
    public List<ReplicaId> ready() {
        return members().filter(replica -> health(replica).isReady()).toList();
    }

    /** Returns a replica's self-reported health, unless <i>f</i>+1 ready peers contradict it. */
    public ReplicaHealth health(ReplicaId replica) {
        ReplicaStatus own = answers.get(replica);
        if (own == null) {
            return ReplicaHealth.NO_ANSWER;
        }
        boolean isDisputed = own.health().isReady()
                && enoughOthers(
                        replica,
                        other -> other.health().isReady()
                                && !other.workingPeers().contains(replica));
        return isDisputed ? ReplicaHealth.DISPUTED : own.health();
    }

    /** Returns whether <i>f</i>+1 peers have {@linkplain ReplicaStatus#faulty detected the replica misbehaving}. */
    public boolean isFaulty(ReplicaId replica) {
        return enoughOthers(replica, other -> other.faulty().contains(replica));
    }

    private boolean enoughOthers(ReplicaId replica, Predicate<ReplicaStatus> says) {
        return members()
                        .filter(other -> !other.equals(replica) && answers.containsKey(other))
                        .map(answers::get)
                        .filter(says)
                        .count()
                > config.f();
    }

    private Stream<ReplicaId> members() {
        return config.replicas().stream().map(ClusterConfig.ReplicaInfo::id);
    }

    /** Returns a one-line summary, such as {@code degraded: 3 of 4 replicas are ready, and 3 are needed}. */
    @Override
    public String toString() {
        return state().label() + ": " + ready().size() + " of " + config.n() + " replicas are ready, and " + quorum()
                + " are needed"
                + missingLinks().stream()
                        .findFirst()
                        .map(link -> "; " + describe(link))
                        .orElse("");
    }

    /** Describes a missing link, identifying the replicas by number. */
    public String describe(Link missing) {
        return "the link between replicas " + config.replica(missing.one()).number() + " and "
                + config.replica(missing.other()).number() + " is missing";
    }
}
