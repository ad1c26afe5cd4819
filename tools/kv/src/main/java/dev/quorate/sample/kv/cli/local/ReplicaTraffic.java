package dev.quorate.sample.kv.cli.local;

/** How many messages replicas received from others and sent to them, and their bytes without TLS. */
public record ReplicaTraffic(long received, long receivedBytes, long sent, long sentBytes) {
    public static final ReplicaTraffic NONE = new ReplicaTraffic(0, 0, 0, 0);
    /** Reads a replica's {@code /metrics}. */
    static ReplicaTraffic of(String metrics) {
        return new ReplicaTraffic(
                counter(metrics, "received_messages"),
                counter(metrics, "received_bytes"),
                counter(metrics, "sent_messages"),
                counter(metrics, "sent_bytes"));
    }

    private static long counter(String metrics, String name) {
        String prefix = "quorate_" + name + "_total ";
        return metrics.lines()
                .filter(line -> line.startsWith(prefix))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(prefix.length())))
                .findFirst()
                .orElseThrow();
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
