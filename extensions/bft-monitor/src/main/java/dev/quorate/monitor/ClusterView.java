package dev.quorate.monitor;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.Limit;
import dev.quorate.core.MapStatistics;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.config.ChangeText;
import dev.quorate.monitor.Dashboard.Action;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Asks the replicas, and writes what the dashboard's page shows. Thread-safe. */
final class ClusterView {
    private static final long ANSWER_MILLIS = 800;
    /** An answer that is late once does not make its replica look down. */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** This long, a silent replica may be starting, or the client may still be connecting. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int KEPT_EVENTS = 100;

    private record Heard(ReplicaStatus status, long nanos) {}

    private final BftClient client;
    private final List<Action> actions;
    private final Function<ReplicaId, List<String>> conditions;

    private final long startNanos = System.nanoTime();

    // Guarded by this.
    private final Map<ReplicaId, Heard> heard = new TreeMap<>();
    private final Deque<Json> events = new ArrayDeque<>();

    /** The replicas that were killed, and have not answered since. */
    private final Set<ReplicaId> awaited = new TreeSet<>();

    private long reported;
    private ClusterConfig cluster;
    private long epochBefore;
    private List<String> changes = List.of();
    private boolean hasBeenAvailable;

    ClusterView(BftClient client, List<Action> actions, Function<ReplicaId, List<String>> conditions) {
        this.client = client;
        this.actions = actions;
        this.conditions = conditions;

        this.cluster = client.cluster();
        this.epochBefore = cluster.epoch().number();
    }

    /** Waits briefly for the replicas' answers. */
    String json() throws InterruptedException {
        follow(client.cluster());
        long askedNanos = System.nanoTime();
        Queue<Long> roundTrips = new ConcurrentLinkedQueue<>();
        CompletableFuture<?>[] answers = client.inspect().entrySet().stream()
                .map(asked -> asked.getValue().thenAccept(status -> {
                    roundTrips.add(System.nanoTime() - askedNanos);
                    keep(asked.getKey(), status);
                }))
                .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(answers).get(ANSWER_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // Those that have answered count.
        }
        return describe().with("roundTripMicros", roundTripMicros(roundTrips)).toString();
    }

    /**
     * How long a quorum took to answer; null if none did. An ordered request would tell more, but looking must not cost a write or wear
     * out a USIG.
     */
    private synchronized Long roundTripMicros(Queue<Long> roundTrips) {
        Optional<Long> nanos = roundTrips.stream()
                .sorted()
                .skip(cluster.protocol().quorum(cluster.n()) - 1L)
                .findFirst();
        return nanos.map(TimeUnit.NANOSECONDS::toMicros).orElse(null);
    }

    /** Adds a line to the log of every open page. */
    synchronized void report(String text) {
        events.addLast(new Json().with("number", ++reported).with("text", text));
        if (events.size() > KEPT_EVENTS) {
            events.removeFirst();
        }
    }

    private synchronized void follow(ClusterConfig next) {
        if (next.epoch().number() > cluster.epoch().number()) {
            epochBefore = cluster.epoch().number();
            changes = ChangeText.lines(cluster, next);
            heard.keySet()
                    .removeIf(id -> !next.hasReplica(id.value())
                            || !cluster.hasReplica(id.value())
                            || next.replica(id).number() != cluster.replica(id).number());
            cluster = next;
        }
    }

    private synchronized void keep(ReplicaId replica, ReplicaStatus status) {
        heard.put(replica, new Heard(status, System.nanoTime()));
    }

    private synchronized Json describe() {
        heard.values().removeIf(answer -> System.nanoTime() - answer.nanos() > FRESH_NANOS);
        Map<ReplicaId, Conditions> known = new TreeMap<>();
        cluster.replicas().forEach(replica -> known.put(replica.id(), new Conditions(conditions.apply(replica.id()))));
        heard.keySet().removeIf(id -> !known.containsKey(id) || known.get(id).isSilenced());
        known.keySet().stream().filter(id -> known.get(id).isKilled()).forEach(awaited::add);
        awaited.removeAll(heard.keySet());
        Map<ReplicaId, ReplicaStatus> answers = new TreeMap<>();
        heard.forEach((id, answer) -> answers.put(id, answer.status()));
        ClusterHealth health = ClusterHealth.of(cluster, answers);
        hasBeenAvailable |= health.isAvailable();
        Function<ReplicaId, ReplicaHealth> shown =
                id -> awaited.contains(id) && !known.get(id).isKilled() ? ReplicaHealth.STARTING : health.health(id);
        Verdict verdict =
                Verdict.of(cluster, health, answers, shown, id -> known.get(id).isLiar());
        List<Json> replicas = cluster.replicas().stream()
                .map(replica -> describe(replica, shown.apply(replica.id()), known.get(replica.id()))
                        .with("caught", health.isFaulty(replica.id())))
                .toList();
        return new Json()
                .with("id", cluster.clusterId().toHex())
                .with("protocol", cluster.protocol().configName())
                .with("n", cluster.n())
                .with("f", cluster.f())
                .with("actions", actions.stream().map(Action::name).toList())
                .with("replicas", replicas)
                .with("epoch", epoch())
                .with(
                        "crashesOnly",
                        cluster.usig().filter(UsigConfig::isSoftware).isPresent())
                .with("level", cluster.versions().level())
                .with("serviceVersion", cluster.versions().service())
                .with("checkpointInterval", cluster.limits().get(Limit.CHECKPOINT_INTERVAL))
                .with("state", verdict.state().label())
                .with("starting", isStarting(health))
                .with("summary", verdict.summary())
                .with("reasons", verdict.reasons())
                .with("events", List.copyOf(events));
    }

    /** Whether it is too early for an alarm: enough replicas may yet become ready by themselves. */
    private boolean isStarting(ClusterHealth health) {
        boolean isEarly = System.nanoTime() - startNanos < START_NANOS;
        long hopeful = cluster.replicas().stream()
                .map(replica -> health.health(replica.id()))
                .filter(each -> each.isReady()
                        || each == ReplicaHealth.STARTING
                        || (isEarly && (each == ReplicaHealth.NO_ANSWER || each == ReplicaHealth.CATCHING_UP)))
                .count();
        return !hasBeenAvailable && hopeful >= health.quorum();
    }

    private Json epoch() {
        return new Json()
                .with("number", cluster.epoch().number())
                .with("begin", cluster.epoch().begin().value())
                .with("since", epochBefore)
                .with("changes", changes);
    }

    private Json describe(ReplicaInfo replica, ReplicaHealth health, Conditions known) {
        ReplicaId id = replica.id();
        Json obstacles = new Json();
        actions.forEach(action -> action.obstacle(id).ifPresent(why -> obstacles.with(action.name(), why)));
        Json json = new Json()
                .with("id", id.value())
                .with("address", ChangeText.address(replica))
                .with("number", replica.number())
                .with("health", health.label())
                .with("reason", health.description())
                .with("conditions", known.labels())
                .with("lie", known.lie().orElse(null))
                .with("obstacles", obstacles);
        Heard answer = heard.get(id);
        return answer == null
                ? json
                : add(json, answer.status())
                        .with("heardAtMicros", TimeUnit.NANOSECONDS.toMicros(answer.nanos() - startNanos));
    }

    private static Json add(Json json, ReplicaStatus status) {
        return json.with("view", status.view().number())
                .with("primary", status.primary().value())
                .with("ordered", status.ordered().value())
                .with("executed", status.executed().value())
                .with("stable", status.stable().value())
                .with(
                        "calls",
                        status.details().calls().stream().boxed().findFirst().orElse(null))
                .with("pending", status.pendingRequests())
                .with("clients", status.connectedClients())
                .with("rejected", status.rejectedMessages())
                .with("fetching", status.fetchingState())
                .with("map", status.map().map(ClusterView::describe).orElse(null))
                .with("rejoining", status.rejoining().isPresent())
                .with("connected", ids(status.connectedReplicas()))
                .with("faulty", ids(status.faulty()));
    }

    private static Json describe(MapStatistics map) {
        return new Json()
                .with("entries", map.entries())
                .with("bytes", map.bytes())
                .with("fetched", map.fetchedBytes())
                .with("served", map.servedBytes())
                .with("salvaged", map.salvagedBytes())
                .with("scrubbed", map.scrubbedBytes())
                .with("scrubRounds", map.scrubRounds())
                .with("damages", map.damages())
                .with("damaged", map.isDamaged());
    }

    private static List<Integer> ids(List<ReplicaId> replicas) {
        return replicas.stream().map(ReplicaId::value).toList();
    }
}
