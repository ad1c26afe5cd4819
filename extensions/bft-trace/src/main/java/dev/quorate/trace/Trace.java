package dev.quorate.trace;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The recorded events of a run. Immutable.
 *
 * @param title a human-readable title
 * @param facts details of the run, such as its seed, in display order
 * @param nodes the nodes that appear in any event
 * @param events the events in chronological order
 * @param forgotten the number of earlier events that were discarded
 */
public record Trace(
        String title, Map<String, String> facts, SortedSet<TraceNode> nodes, List<TraceEvent> events, long forgotten) {

    public Trace {
        facts = Collections.unmodifiableMap(new LinkedHashMap<>(facts));
        nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
        events = List.copyOf(events);
    }
}
