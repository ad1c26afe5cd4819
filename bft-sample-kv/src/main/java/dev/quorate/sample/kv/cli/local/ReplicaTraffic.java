package dev.quorate.sample.kv.cli.local;

import dev.quorate.transport.metrics.ReplicaMetrics;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How many messages replicas received from others and sent to them, and their bytes without TLS. */
public record ReplicaTraffic(long received, long receivedBytes, long sent, long sentBytes) {
    public static final ReplicaTraffic NONE = new ReplicaTraffic(0, 0, 0, 0);
    private static final Pattern LINE =
            Pattern.compile("traffic: received (\\d+) messages, (\\d+) bytes; sent (\\d+) messages, (\\d+) bytes");

    public static ReplicaTraffic of(ReplicaMetrics metrics) {
        return new ReplicaTraffic(
                metrics.framesReceived(), metrics.bytesReceived(), metrics.framesSent(), metrics.bytesSent());
    }

    /** Reads what {@link #toString} wrote; empty if a line says something else. */
    static Optional<ReplicaTraffic> parse(String line) {
        Matcher matcher = LINE.matcher(line);
        return matcher.matches()
                ? Optional.of(new ReplicaTraffic(
                        Long.parseLong(matcher.group(1)),
                        Long.parseLong(matcher.group(2)),
                        Long.parseLong(matcher.group(3)),
                        Long.parseLong(matcher.group(4))))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return "traffic: received " + received + " messages, " + receivedBytes + " bytes; sent " + sent + " messages, "
                + sentBytes + " bytes";
    }

    public ReplicaTraffic plus(ReplicaTraffic other) {
        return new ReplicaTraffic(
                received + other.received,
                receivedBytes + other.receivedBytes,
                sent + other.sent,
                sentBytes + other.sentBytes);
    }

    public ReplicaTraffic minus(ReplicaTraffic other) {
        return new ReplicaTraffic(
                received - other.received,
                receivedBytes - other.receivedBytes,
                sent - other.sent,
                sentBytes - other.sentBytes);
    }
}
