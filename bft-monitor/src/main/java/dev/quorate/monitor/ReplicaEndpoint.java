package dev.quorate.monitor;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.MapStatistics;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaListener;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.monitor.Pages.Answer;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;

/**
 * Tells over HTTP how a replica is doing:
 *
 * <ul>
 *   <li>{@code /metrics}: everything that is counted, in the format that Prometheus reads
 *   <li>{@code /live}: 200 while the replica starts or runs, and 503 when it has stopped
 *   <li>{@code /ready}: 200 while it votes, has caught up and reaches enough others. Restart the next one only then
 * </ul>
 *
 * <pre>{@code
 * ReplicaEndpoint endpoint = ReplicaEndpoint.start(new InetSocketAddress("127.0.0.1", 9100));
 * Replica replica = folder.start(0, service, builder -> builder.listener(endpoint.listener()));
 * endpoint.watch(replica);
 * }</pre>
 *
 * <p>There is no password, so let only your monitoring reach the address. Thread-safe.
 */
public final class ReplicaEndpoint implements AutoCloseable {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final ReplicaMeters meters = new ReplicaMeters(registry);
    private final Pages pages;
    /** Null until there is one. */
    private volatile Replica replica;

    private ReplicaEndpoint(InetSocketAddress address) throws IOException {
        new JvmMemoryMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        pages = new Pages(
                address,
                Map.of(
                        "GET /metrics",
                        () -> new Answer(200, "text/plain; version=0.0.4; charset=utf-8", registry.scrape()),
                        "GET /live",
                        this::live,
                        "GET /ready",
                        this::ready));
    }

    /**
     * Begins to answer, before there is a replica: one with a large state takes a while to start.
     *
     * @throws IOException if it cannot listen there
     */
    public static ReplicaEndpoint start(InetSocketAddress address) throws IOException {
        return new ReplicaEndpoint(address);
    }

    /** What the replica has to be started with, so that its times and events are counted. */
    public ReplicaListener listener() {
        return meters;
    }

    /** The same store, whose times are shown, too: {@code builder.storage(endpoint.timed(FileStore.in(directory)))}. */
    public StoreProvider timed(StoreProvider stores) {
        return meters.timed(stores);
    }

    /** Says which replica it is, once it has started. */
    public void watch(Replica started) {
        meters.watch(started);
        replica = started;
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return pages.address();
    }

    private Answer live() {
        if (replica == null) {
            return Answer.text(200, "starting\n");
        }
        return replica.isRunning() ? Answer.text(200, "running\n") : Answer.text(503, "stopped; its log says why\n");
    }

    private Answer ready() {
        if (replica == null || !replica.isRunning()) {
            return Answer.text(503, "not running\n");
        }
        String missing = missing(replica.cluster(), replica.status());
        return missing.isEmpty() ? Answer.text(200, "ready\n") : Answer.text(503, missing + "\n");
    }

    /** What keeps a replica from doing its part; empty if nothing does. */
    static String missing(ClusterConfig cluster, ReplicaStatus status) {
        int others = QuorumSystem.of(cluster.protocol(), cluster.n()).certificate() - 1;
        if (status.connectedReplicas().size() < others) {
            return "reaches " + status.connectedReplicas().size() + " other replicas, and needs " + others;
        } else if (status.rejoining().isPresent()) {
            return "rejoins after the loss of its store";
        } else if (status.map().filter(MapStatistics::isDamaged).isPresent()) {
            return "repairs its damaged map";
        } else if (status.executed().compareTo(status.stable()) < 0) {
            return "catches up: executed " + status.executed().value() + " of "
                    + status.stable().value();
        }
        return "";
    }

    /** Stops answering. The replica goes on. */
    @Override
    public void close() {
        pages.close();
        registry.close();
    }
}
