package dev.quorate.monitor;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ReplicaId;
import dev.quorate.monitor.Pages.Answer;
import dev.quorate.monitor.Pages.Page;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A live web page for a cluster running any service. It shows the cluster's {@linkplain dev.quorate.core.ClusterHealth health}, the
 * primary, lagging replicas and when they will catch up, accusations, throughput, latency, and the last reconfiguration.
 *
 * <p>The dashboard needs only a client, and its queries bypass consensus.
 *
 * <pre>{@code
 * Dashboard.start(new InetSocketAddress("127.0.0.1", 8080), client);
 * }</pre>
 */
public final class Dashboard implements AutoCloseable {
    private final Pages pages;

    private final ClusterView view;

    private Dashboard(Pages pages, ClusterView view) {
        this.view = view;
        this.pages = pages;
    }

    /**
     * An action on a replica, shown as a button.
     *
     * @param name the button's label, a single lower-case word
     * @param act performs the action, or throws an {@link IllegalStateException} that tells the user why it does not apply
     * @param applies tests whether the action currently applies; the button is disabled otherwise, and says why if this is a
     *     {@link Precondition}. Must not block
     */
    public record Action(String name, Consumer<ReplicaId> act, Predicate<ReplicaId> applies) {
        /** Creates an action whose button is always enabled. */
        public Action(String name, Consumer<ReplicaId> act) {
            this(name, act, replica -> true);
        }

        Optional<String> obstacle(ReplicaId replica) {
            return applies instanceof Precondition precondition
                    ? precondition.obstacle(replica)
                    : Optional.of("that does not apply now").filter(_ -> !applies.test(replica));
        }
    }

    /**
     * Tells whether an action applies, and if not, why.
     *
     * @since 3.0
     */
    public interface Precondition extends Predicate<ReplicaId> {
        /** Returns what prevents the action, such as {@code "it is not running"}; empty if nothing does. */
        Optional<String> obstacle(ReplicaId replica);

        @Override
        default boolean test(ReplicaId replica) {
            return obstacle(replica).isEmpty();
        }
    }

    /**
     * Starts serving the page at {@code /}.
     *
     * @param client stays open when the dashboard is closed
     * @throws IOException if the address cannot be bound
     */
    public static Dashboard start(InetSocketAddress address, BftClient client) throws IOException {
        return start(address, client, List.of());
    }

    /** Starts serving the page with buttons, for injecting faults into a local cluster. Only a browser on this machine can use them. */
    public static Dashboard start(InetSocketAddress address, BftClient client, List<Action> actions)
            throws IOException {
        return start(address, client, actions, replica -> List.of());
    }

    /**
     * Starts serving the page with buttons, and shows their effects.
     *
     * @param conditions returns labels for conditions known only to the caller; {@code killed}, {@code paused}, {@code isolated}
     *     and {@code liar} have their own colors. A label that begins with {@code "liar: "} also describes the lie. Must not
     *     block
     */
    public static Dashboard start(
            InetSocketAddress address,
            BftClient client,
            List<Action> actions,
            Function<ReplicaId, List<String>> conditions)
            throws IOException {
        ClusterView view = new ClusterView(client, List.copyOf(actions), conditions);
        Map<String, Page> all = new HashMap<>();
        all.put("GET /", resource("dashboard.html", "text/html"));
        all.put("GET /dashboard.css", resource("dashboard.css", "text/css"));
        all.put("GET /dashboard.js", resource("dashboard.js", "text/javascript"));
        all.put("GET /cluster.json", () -> new Answer(200, "application/json", view.json()));
        for (Action action : actions) {
            for (ReplicaInfo replica : client.cluster().replicas()) {
                all.put("POST /" + action.name() + "/" + replica.id().value(), () -> act(action, replica));
            }
        }
        return new Dashboard(new Pages(address, all), view);
    }

    private static Answer act(Action action, ReplicaInfo replica) {
        Optional<String> obstacle = action.obstacle(replica.id());
        if (obstacle.isPresent()) {
            return Answer.text(
                    409, "cannot " + action.name() + " replica " + replica.number() + ": " + obstacle.get() + "\n");
        }
        action.act().accept(replica.id());
        return Answer.text(200, "done\n");
    }

    private static Page resource(String name, String type) throws IOException {
        try (InputStream in = Dashboard.class.getResourceAsStream(name)) {
            Answer answer =
                    new Answer(200, type + "; charset=utf-8", new String(in.readAllBytes(), StandardCharsets.UTF_8));
            return () -> answer;
        }
    }

    /**
     * Adds a line to the log of every open page. Unlike a condition, it shows however briefly it applied. Thread-safe.
     *
     * @since 3.0
     */
    public void report(String event) {
        view.report(event);
    }

    /** Returns the address that the dashboard listens on. */
    public InetSocketAddress address() {
        return pages.address();
    }

    /** Stops serving the page. */
    @Override
    public void close() {
        pages.close();
    }
}
