package dev.quorate.simulator;

import dev.quorate.core.Protocol;
import dev.quorate.core.smr.Notice;
import dev.quorate.simulator.observation.Judgements;
import dev.quorate.simulator.observation.Situation;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts notable events, to show what runs have exercised: a run without a crash says nothing about crashes. Not thread-safe. */
public final class Coverage {
    /** Put in order only when somebody wants to read it. */
    private final Map<String, long[]> counts = new HashMap<>();

    private final Map<Class<?>, long[]> notices = new HashMap<>();

    /** For each protocol, how often each situation was reached. */
    private final Map<Protocol, Map<Situation, Long>> situations = new EnumMap<>(Protocol.class);

    private final Judgements judgements = new Judgements();

    /** Returns in how many runs each invariant was judged and waived. */
    public Judgements judgements() {
        return judgements;
    }

    /** Counts one occurrence of {@code what}. */
    public void count(String what) {
        counter(what)[0]++;
    }

    /** Counts a replica's notice under its type. */
    public void countNotice(Notice notice) {
        notices.computeIfAbsent(notice.getClass(), kind -> counter(nameOf(kind)))[0]++;
    }

    private static String nameOf(Class<?> notice) {
        return "notice: " + notice.getSimpleName();
    }

    /** Counts a coverage mark for a protocol, and also under its description. */
    public void count(Situation situation, Protocol protocol) {
        count(situation.description());
        situationsIn(protocol).merge(situation, 1L, Long::sum);
    }

    private Map<Situation, Long> situationsIn(Protocol protocol) {
        return situations.computeIfAbsent(protocol, one -> new EnumMap<>(Situation.class));
    }

    private long[] counter(String what) {
        return counts.computeIfAbsent(what, name -> new long[1]);
    }

    /** Adds another run's counts. */
    public void add(Coverage other) {
        judgements.add(other.judgements);
        other.counts.forEach((what, count) -> counter(what)[0] += count[0]);
        other.situations.forEach((protocol, reached) ->
                reached.forEach((situation, count) -> situationsIn(protocol).merge(situation, count, Long::sum)));
    }

    /** Returns the number of occurrences of {@code what}. */
    public long of(String what) {
        return counts.getOrDefault(what, new long[1])[0];
    }

    /** Returns how often replicas gave a notice of this type. */
    public long ofNotices(Class<? extends Notice> type) {
        return of(nameOf(type));
    }

    /** Returns how often a coverage mark was reached in any protocol. */
    public long ofMark(Situation situation) {
        return of(situation.description());
    }

    /** Returns how often a coverage mark was reached in a protocol. */
    public long of(Situation situation, Protocol protocol) {
        return situations.getOrDefault(protocol, Map.of()).getOrDefault(situation, 0L);
    }

    /** Returns all counts, sorted by name. */
    public SortedMap<String, Long> counts() {
        SortedMap<String, Long> sorted = new TreeMap<>();
        counts.forEach((what, count) -> sorted.put(what, count[0]));
        return Collections.unmodifiableSortedMap(sorted);
    }

    @Override
    public String toString() {
        return counts().toString();
    }
}
