package dev.quorate.monitor;

import dev.quorate.core.BftClient;
import dev.quorate.core.ChangeText;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Epoch;
import dev.quorate.core.MapStatistics;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.monitor.Pages.Answer;
import dev.quorate.monitor.Pages.Page;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A web page that shows a whole cluster live, whatever its service is: who leads, who is behind and when it will have caught up,
 * who suspects whom, how many batches are executed, how long a request takes, and what changed with the last epoch.
 *
 * <p>It needs nothing but a client, and changes nothing. To measure the latency, this client has one request a second ordered
 * while somebody looks at the page. The service does not see it.
 *
 * <pre>{@code
 * Dashboard.start(new InetSocketAddress("127.0.0.1", 8080), client);
 * }</pre>
 */
public final class Dashboard implements AutoCloseable {
    private static final long ANSWER_MILLIS = 800;
    private static final String STATUS =
            ",\"view\":%d,\"primary\":%d,\"ordered\":%d,\"executed\":%d,\"stable\":%d,\"pending\":%d,\"clients\":%d,"
                    + "\"rejected\":%d,\"fetching\":%b,\"map\":%s,\"rejoining\":%b,\"connected\":%s,\"faulty\":%s}";
    private static final String MAP = "{\"entries\":%d,\"bytes\":%d,\"fetched\":%d,\"served\":%d,\"salvaged\":%d,"
            + "\"scrubbed\":%d,\"scrubRounds\":%d,\"damages\":%d,\"damaged\":%b}";

    private final BftClient client;
    private final List<Action> actions;
    private final Latency latency;
    private final AtomicReference<InForce> inForce;
    private final Pages pages;

    /**
     * The configuration in force.
     *
     * @param since the epoch that was seen before it
     * @param changes what has changed since then; empty for the first one that was seen
     */
    private record InForce(ClusterConfig cluster, long since, List<String> changes) {
        InForce followedBy(ClusterConfig next) {
            return next.epoch().number() == cluster.epoch().number()
                    ? this
                    : new InForce(next, cluster.epoch().number(), ChangeText.lines(cluster, next));
        }
    }

    private Dashboard(InetSocketAddress address, BftClient client, List<Action> actions) throws IOException {
        this.client = client;
        this.actions = actions;
        this.latency = new Latency(client);
        this.inForce = new AtomicReference<>(
                new InForce(client.cluster(), client.cluster().epoch().number(), List.of()));
        String page = resource("dashboard.html");
        Map<String, Page> all = new HashMap<>();
        all.put("GET /", () -> new Answer(200, "text/html; charset=utf-8", page));
        all.put("GET /cluster.json", () -> new Answer(200, "application/json", json()));
        for (Action action : actions) {
            for (ReplicaInfo replica : client.cluster().replicas()) {
                all.put("POST /" + action.name() + "/" + replica.id().value(), () -> {
                    action.act().accept(replica.id());
                    return Answer.text(200, "done\n");
                });
            }
        }
        this.pages = new Pages(address, all);
    }

    /**
     * Something that people may do to a replica, with a button for it.
     *
     * @param name one word in lower case
     * @param act throws an {@link IllegalStateException} for people if it makes no sense now
     */
    public record Action(String name, Consumer<ReplicaId> act) {}

    /**
     * Begins to serve the page at {@code /}.
     *
     * @param client stays open when the dashboard is closed
     * @throws IOException if it cannot listen there
     */
    public static Dashboard start(InetSocketAddress address, BftClient client) throws IOException {
        return start(address, client, List.of());
    }

    /** The same with buttons: for clusters on this machine, to see what faults do. Only its own browser can press them. */
    public static Dashboard start(InetSocketAddress address, BftClient client, List<Action> actions)
            throws IOException {
        return new Dashboard(address, client, List.copyOf(actions));
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return pages.address();
    }

    private static String resource(String name) {
        try (InputStream in = Dashboard.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // --- what the page asks for

    private String json() throws InterruptedException {
        InForce now = inForce.updateAndGet(before -> before.followedBy(client.cluster()));
        ClusterConfig cluster = now.cluster();
        Map<ReplicaId, CompletableFuture<ReplicaStatus>> asked = client.inspect();
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ANSWER_MILLIS);
        StringBuilder replicas = new StringBuilder();
        for (ReplicaInfo replica : cluster.replicas()) {
            Optional<ReplicaStatus> status = await(asked.get(replica.id()), deadline);
            replicas.append(replicas.isEmpty() ? "" : ",")
                    .append(status.map(each -> json(replica, each)).orElseGet(() -> identity(replica) + "}"));
        }
        return "{\"protocol\":\"%s\",\"n\":%d,\"f\":%d,\"actions\":%s,\"replicas\":[%s],\"epoch\":%s,\"latency\":%s}"
                .formatted(
                        cluster.protocol().configName(),
                        cluster.n(),
                        cluster.f(),
                        texts(actions.stream().map(Action::name)),
                        replicas,
                        json(now),
                        latency.look().map(Dashboard::json).orElse("null"));
    }

    private static String json(InForce now) {
        Epoch epoch = now.cluster().epoch();
        return "{\"number\":%d,\"begin\":%d,\"since\":%d,\"changes\":%s}"
                .formatted(epoch.number(), epoch.begin().value(), now.since(), texts(now.changes().stream()));
    }

    private static String json(Latency.Sample sample) {
        return "{\"micros\":%d,\"answered\":%b}".formatted(sample.micros(), sample.isAnswered());
    }

    /** For words of this library, and names of hosts, which have no character that means something in JSON. */
    private static String texts(Stream<String> texts) {
        return texts.map(text -> '"' + text + '"').collect(Collectors.joining(",", "[", "]"));
    }

    private static Optional<ReplicaStatus> await(CompletableFuture<ReplicaStatus> answer, long deadline)
            throws InterruptedException {
        try {
            return answer == null
                    ? Optional.empty()
                    : Optional.of(answer.get(Math.max(1, deadline - System.nanoTime()), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    /** Names of hosts consist of letters, digits, dots, colons and dashes: {@link ReplicaInfo} sees to it. */
    private static String identity(ReplicaInfo replica) {
        return "{\"id\":%d,\"address\":\"%s:%d\",\"number\":%d"
                .formatted(replica.id().value(), replica.host(), replica.port(), replica.number());
    }

    private static String json(ReplicaInfo replica, ReplicaStatus status) {
        return identity(replica)
                + STATUS.formatted(
                        status.view().number(),
                        status.primary().value(),
                        status.ordered().value(),
                        status.executed().value(),
                        status.stable().value(),
                        status.pendingRequests(),
                        status.connectedClients(),
                        status.rejectedMessages(),
                        status.fetchingState(),
                        status.map().map(Dashboard::json).orElse("null"),
                        status.rejoining().isPresent(),
                        ids(status.connectedReplicas()),
                        ids(status.faulty()));
    }

    private static String json(MapStatistics map) {
        return MAP.formatted(
                map.entries(),
                map.bytes(),
                map.fetchedBytes(),
                map.servedBytes(),
                map.salvagedBytes(),
                map.scrubbedBytes(),
                map.scrubRounds(),
                map.damages(),
                map.isDamaged());
    }

    private static String ids(List<ReplicaId> replicas) {
        return replicas.stream().map(id -> String.valueOf(id.value())).collect(Collectors.joining(",", "[", "]"));
    }

    /** Stops serving the page. */
    @Override
    public void close() {
        pages.close();
    }
}
