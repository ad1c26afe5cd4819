package dev.quorate.simulator.trace;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The recorded events of a run.
 *
 * @deprecated use {@link dev.quorate.trace.Trace}
 */
@Deprecated
public record Trace(
        String title, Map<String, String> facts, SortedSet<TraceNode> nodes, List<TraceEvent> events, long forgotten) {

    public Trace {
        facts = Collections.unmodifiableMap(new LinkedHashMap<>(facts));
        nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
        events = List.copyOf(events);
    }
}
