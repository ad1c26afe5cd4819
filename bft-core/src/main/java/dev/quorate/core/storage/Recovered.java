package dev.quorate.core.storage;

import dev.quorate.crypto.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The contents of a store when it was opened, all of which are now durable.
 *
 * @param records the records that were not discarded, in append order; empty if binding records were lost
 * @param cells empty if binding records were lost
 * @param snapshots newest first
 * @param findings descriptions of the problems found
 */
public record Recovered(
        Condition condition,
        List<LogEntry.Logged> records,
        SortedMap<String, Bytes> cells,
        List<StoredSnapshot> snapshots,
        List<Finding> findings) {
    public Recovered {
        records = List.copyOf(records);
        cells = Collections.unmodifiableSortedMap(new TreeMap<>(cells));
        snapshots = List.copyOf(snapshots);
        findings = List.copyOf(findings);
    }
}
