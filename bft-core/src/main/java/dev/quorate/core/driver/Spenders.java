package dev.quorate.core.driver;

import dev.quorate.core.ClientId;
import dev.quorate.core.SequenceNumber;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the client with requests in the largest number of recent batches, each of which cost a UI. Thread-safe. */
final class Spenders {
    private final Map<ClientId, Long> batchesOf = new TreeMap<>();
    private final Set<ClientId> inLastBatch = new TreeSet<>();
    private SequenceNumber last = SequenceNumber.ZERO;
    private long batches;

    /** Counts an ordered request. All counts are halved whenever they cover {@code horizon} batches, so that old ones fade. */
    synchronized void count(ClientId client, SequenceNumber at, long horizon) {
        if (!at.equals(last)) {
            if (batches >= horizon) {
                batches /= 2;
                batchesOf.replaceAll((each, count) -> count / 2);
                batchesOf.values().removeIf(count -> count == 0);
            }
            batches++;
            last = at;
            inLastBatch.clear();
        }
        if (inLastBatch.add(client)) {
            batchesOf.merge(client, 1L, Long::sum);
        }
    }

    /** Returns a log sentence that names the busiest client, or empty if no request was counted. */
    synchronized Optional<String> busiest() {
        return batchesOf.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(most -> "The busiest client is " + most.getKey() + ", with requests in "
                        + 100 * most.getValue() / batches + " % of the recent batches");
    }
}
