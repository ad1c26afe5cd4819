package dev.quorate.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** What {@code /metrics} shows. No label holds a caller's text. For the event loop only. */
final class Meters {
    static final String MEDIA_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Timer times = Timer.builder("quorate.gateway.request")
            .description("Time from the request headers to the response headers")
            .serviceLevelObjectives(LongStream.of(2, 5, 10, 25, 100, 250, 1000, 2500, 10_000)
                    .mapToObj(Duration::ofMillis)
                    .toArray(Duration[]::new))
            .register(registry);

    private byte[] scraped;
    private long staleAtNanos = System.nanoTime();

    Meters(Capacity capacity, Health health) {
        new JvmMemoryMetrics().bindTo(registry);
        gauge(
                "ready",
                "1 while the gateway can reach a working cluster",
                () -> health.whyNotReady().isEmpty() ? 1 : 0);
        gauge("connections", "Open connections", () -> capacity.connections().size());
        gauge("watches", "Open watches", capacity::watches);
        gauge("held.bytes", "Bytes held for request bodies and unread responses", capacity.memory()::usedBytes);
    }

    private void gauge(String name, String description, Supplier<Number> value) {
        Gauge.builder("quorate.gateway." + name, value).description(description).register(registry);
    }

    /** @param path of a route; empty if the request has not reached one */
    void onAnswer(String path, int status, long nanos) {
        Counter.builder("quorate.gateway.requests")
                .description("Answered requests")
                .tags("path", path, "status", Integer.toString(status))
                .register(registry)
                .increment();
        times.record(nanos, TimeUnit.NANOSECONDS);
    }

    void onDropped(String reason) {
        Counter.builder("quorate.gateway.dropped.connections")
                .description("Connections that the gateway has closed early")
                .tag("reason", reason)
                .register(registry)
                .increment();
    }

    /** Anybody may scrape, so the output is cached for four times as long as it took to produce. */
    byte[] scrape() {
        long start = System.nanoTime();
        if (start - staleAtNanos >= 0) {
            scraped = registry.scrape().getBytes(UTF_8);
            staleAtNanos = start + 5 * (System.nanoTime() - start);
        }
        return scraped;
    }
}
