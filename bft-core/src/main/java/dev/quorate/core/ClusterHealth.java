package dev.quorate.core;

import dev.quorate.core.health.Links;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The health of a whole cluster, judged from its replicas' answers to {@link BftClient#inspect}. Immutable.
 *
 * <p>Up to <i>f</i> answers may be lies. A replica's word about another one counts only if <i>f</i>+1 agree, so their answers cannot
 * discredit a correct replica. The cluster is available only if a quorum is ready, and every quorum has a correct replica. A liar
 * can only make itself and its own links look sick.
 */
public final class ClusterHealth {
    /** How a cluster is doing. */
    public enum State {
        /** All replicas are ready and hear each other, none names a {@link Trouble}, and none has been caught lying. */
        HEALTHY,
        /** A quorum is ready, so the cluster serves requests. It tolerates fewer faults than it should. */
        DEGRADED,
        /** Less than a quorum is ready. */
        UNAVAILABLE;

        /** Its name for people and scripts, such as {@code healthy}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Two replicas. The first has the lower id. */
    public record Link(ReplicaId one, ReplicaId other) {}

    private final ClusterConfig config;
    private final Links links = new Links(this::hears);
    private final Map<ReplicaId, ReplicaStatus> answers;

    private ClusterHealth(ClusterConfig config, Map<ReplicaId, ReplicaStatus> answers) {
        this.config = config;
        this.answers = Map.copyOf(answers);
    }

    /**
     * Judges a cluster.
     *
     * @param answers by replica, without those that did not answer
     */
    public static ClusterHealth of(ClusterConfig config, Map<ReplicaId, ReplicaStatus> answers) {
        return new ClusterHealth(config, answers);
    }

    /**
     * Whether the other replicas are a quorum without this one, as far as this one can tell. A replica that is blocked or has
     * stopped hears nobody, so it cannot tell. From level 4 on, the others also have to hear each other.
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

    /** Whether a quorum of the other replicas is ready and hears each other, not counting those that have been caught lying. */
    public boolean mayStop(ReplicaId replica) {
        List<ReplicaId> others = ready().stream()
                .filter(other -> !other.equals(replica) && !isFaulty(other))
                .toList();
        return links.largestGroup(others) >= quorum();
    }

    /** The pairs of ready replicas of which one does not hear the other. */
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

    /** Whether a quorum is ready. */
    public boolean isAvailable() {
        return ready().size() >= quorum();
    }

    /** Whether a quorum executes and answers calls. Route calls by this, because a faulty primary can make correct replicas abstain. */
    public boolean isServing() {
        return members().map(this::health).filter(ReplicaHealth::isServing).count() >= quorum();
    }

    /** How many replicas have to be ready. */
    public int quorum() {
        return config.protocol().quorum(config.n());
    }

    /** The replicas that are ready, in the order of their ids. */
    public List<ReplicaId> ready() {
        return members().filter(replica -> health(replica).isReady()).toList();
    }

    /** What a replica says about itself, unless <i>f</i>+1 ready peers contradict it. */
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

    /** Whether <i>f</i>+1 replicas have {@linkplain ReplicaStatus#faulty caught it lying}. */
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

    /** One line for people, such as {@code degraded: 3 of 4 replicas are ready, and 3 are needed}. */
    @Override
    public String toString() {
        return state().label() + ": " + ready().size() + " of " + config.n() + " replicas are ready, and " + quorum()
                + " are needed"
                + missingLinks().stream()
                        .findFirst()
                        .map(link -> "; " + describe(link))
                        .orElse("");
    }

    /** A missing link in words, with the replicas' numbers. */
    public String describe(Link missing) {
        return "the link between replicas " + config.replica(missing.one()).number() + " and "
                + config.replica(missing.other()).number() + " is missing";
    }
}
