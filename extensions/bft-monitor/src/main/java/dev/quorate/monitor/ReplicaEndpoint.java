package dev.quorate.monitor;

import dev.quorate.core.ClusterHealth;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaListener;
import dev.quorate.core.runtime.Library;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.monitor.Pages.Answer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;

/**
 * Serves a replica's metrics and health probes over HTTP:
 *
 * <ul>
 *   <li>{@code /metrics}: all metrics, in the Prometheus text format
 *   <li>{@code /live}: 200 unless {@linkplain ReplicaHealth#needsRestart only a restart can help}
 *   <li>{@code /ready}: 200 while the replica is {@linkplain ReplicaHealth#READY ready}
 *   <li>{@code /may-stop}: 200 while it sees a quorum of the other replicas working together, so that it is safe to stop
 * </ul>
 *
 * <p>A failing probe returns 503 and the reason. Responses never wait for the replica.
 *
 * <pre>{@code
 * ReplicaEndpoint endpoint = ReplicaEndpoint.start(new InetSocketAddress("127.0.0.1", 9100));
 * Replica replica = folder.start(0, service, builder -> builder.listener(endpoint.listener()));
 * endpoint.watch(replica);
 * }</pre>
 *
 * <p>There is no authentication, so restrict access to your monitoring system. Thread-safe.
 */
public final class ReplicaEndpoint implements AutoCloseable {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    /** With a plain assignment, Java would load the registry's class before {@link #start} has checked that it exists. */
    private final MeterRegistry meterRegistry = MeterRegistry.class.cast(registry);

    private final ReplicaMeters meters = new ReplicaMeters(meterRegistry);
    private final Pages pages;
    /** Null until there is one. */
    private volatile Replica replica;

    private ReplicaEndpoint(InetSocketAddress address) throws IOException {
        new JvmMemoryMetrics().bindTo(meterRegistry);
        new ProcessorMetrics().bindTo(meterRegistry);
        pages = new Pages(
                address,
                Map.of(
                        "GET /metrics",
                        () -> new Answer(200, "text/plain; version=0.0.4; charset=utf-8", registry.scrape()),
                        "GET /live",
                        this::live,
                        "GET /ready",
                        this::ready,
                        "GET /may-stop",
                        this::mayStop));
    }

    /**
     * Starts the endpoint. Call this before starting the replica, so that probes are answered while a large state loads.
     *
     * @throws IOException if the address cannot be bound
     */
    public static ReplicaEndpoint start(InetSocketAddress address) throws IOException {
        Library.requireModules("java.management", "jdk.management");
        Library.MICROMETER.require(ReplicaEndpoint.class.getClassLoader());
        return new ReplicaEndpoint(address);
    }

    /** Returns the listener to start the replica with, which records its timings and events. */
    public ReplicaListener listener() {
        return meters;
    }

    /** Wraps a store to export its write times: {@code builder.storage(endpoint.timed(FileStore.in(directory)))}. */
    public StoreProvider timed(StoreProvider stores) {
        return meters.timed(stores);
    }

    /** Attaches the replica, once it has started. */
    public void watch(Replica started) {
        meters.watch(started);
        replica = started;
    }

    /** Returns the address that the endpoint listens on. */
    public InetSocketAddress address() {
        return pages.address();
    }

    private ReplicaHealth health() {
        return replica == null ? ReplicaHealth.STARTING : replica.recentStatus().health();
    }

    private static Answer failure(ReplicaHealth health) {
        return Answer.text(503, health.label() + ": " + health.description() + "\n");
    }

    private Answer live() {
        ReplicaHealth health = health();
        return health.needsRestart() ? failure(health) : Answer.text(200, replica == null ? "starting\n" : "running\n");
    }

    private Answer ready() {
        ReplicaHealth health = health();
        return health.isReady() ? Answer.text(200, "ready\n") : failure(health);
    }

    private Answer mayStop() {
        return replica != null && ClusterHealth.mayStop(replica.cluster(), replica.recentStatus())
                ? Answer.text(200, "yes\n")
                : Answer.text(503, "no: this replica does not see a quorum of the others working\n");
    }

    /** Stops the endpoint. The replica keeps running. */
    @Override
    public void close() {
        pages.close();
        registry.close();
    }
}
