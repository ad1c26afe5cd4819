package dev.quorate.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.BftClient;
import dev.quorate.core.Limits;
import java.util.Optional;

/** A gateway's metrics, for tests in other packages. */
public final class GatewayMetrics {
    private GatewayMetrics() {}

    /** What {@code /metrics} shows once each counter has counted something. */
    public static String scrape(BftClient client) {
        Meters meters = new Meters(Capacity.of(Limits.defaults()), new Health(client, Optional.empty(), () -> 0));
        meters.onAnswer("", 404, 1);
        meters.onDropped("idle");
        return new String(meters.scrape(), UTF_8);
    }
}
