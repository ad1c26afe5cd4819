package dev.quorate.core;

import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The results and writes that replaying the log changes or discards, although clients may rely on them. Replicas record digests per
 * batch, so a position stands for all its calls.
 *
 * @param calls the calls at each affected position; none if the position is not executed again
 * @param sources the backups that record different results at each affected position. A faulty party can invent results in its
 *     own file
 */
public record ChangedResults(
        NavigableMap<SequenceNumber, List<NamedCall>> calls, NavigableMap<SequenceNumber, List<Path>> sources) {
    public ChangedResults {
        calls = Collections.unmodifiableNavigableMap(new TreeMap<>(calls));
        sources = Collections.unmodifiableNavigableMap(new TreeMap<>(sources));
    }

    /** Creates an instance whose sources are unknown. */
    public ChangedResults(NavigableMap<SequenceNumber, List<NamedCall>> calls) {
        this(calls, new TreeMap<>());
    }

    public NumberRanges positions() {
        return NumberRanges.NONE.with(calls.keySet().stream().mapToLong(SequenceNumber::value));
    }

    /** Returns one line for each position. */
    public List<String> lines() {
        return calls.entrySet().stream()
                .map(batch -> "position " + batch.getKey().value() + ": " + inWords(batch.getValue()))
                .toList();
    }

    private static String inWords(List<NamedCall> batch) {
        Map<String, Long> counted = batch.stream()
                .collect(Collectors.groupingBy(
                        call -> (call.method().isEmpty() ? "a call" : call.method()) + " by " + call.client(),
                        LinkedHashMap::new,
                        Collectors.counting()));
        String all = counted.entrySet().stream()
                .map(same -> same.getKey() + (same.getValue() == 1 ? "" : " (" + same.getValue() + " times)"))
                .collect(Collectors.joining(", "));
        return batch.isEmpty() ? "its calls are not executed" : (batch.size() == 1 ? "" : "one or more of ") + all;
    }
}
