package dev.quorate.objects.hosting;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.Operation;
import dev.quorate.core.Versions;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.journal.JournalRules;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.slf4j.LoggerFactory;

/** The rules of a journal in each service version. Complete before the service starts. */
public final class JournalVersions {
    /** Replicas cannot compare predicates, so they compare the readers among this many ids. */
    private static final int COMPARED_CLIENTS = 4096;

    /** By their first service versions. */
    private final NavigableMap<Integer, JournalRules> written = new TreeMap<>();

    /** The same, each {@linkplain JournalRules#after after} its predecessor. */
    private final NavigableMap<Integer, JournalRules> inherited = new TreeMap<>();

    private boolean hasCheckedDefaults;

    public void add(JournalRules more) {
        if (!more.setsKeptFor() && written.floorKey(more.since()) == null) {
            throw new UnfitException("the journal's first rules must say how long entries are kept: add keptFor(...) to"
                    + " them, and pass them to withJournal before any later rules. A journal that has run without"
                    + " keptFor needs keptFor(Duration.ofDays(30))");
        } else if (!more.setsBytesPerClient() && written.floorKey(more.since()) == null) {
            throw new UnfitException("the journal's first rules must say how much each client may keep: add"
                    + " bytesPerClient(...) to them, as docs/operate/quotas.md calculates it. A journal that has run"
                    + " without it needs bytesPerClient(1L << 30)");
        }
        if (written.putIfAbsent(more.since(), more) != null) {
            throw new UnfitException(
                    "the journal has rules for service version " + more.since() + " already: give these a later one");
        }
        written.forEach((since, rules) ->
                inherited.put(since, in(since - 1).map(rules::after).orElse(rules)));
    }

    boolean isEmpty() {
        return written.isEmpty();
    }

    public Optional<JournalRules> in(int version) {
        return Optional.ofNullable(inherited.floorEntry(version)).map(Map.Entry::getValue);
    }

    /** The rules in effect for an operation, with the cluster's level and limits. */
    public Optional<JournalRules> of(Operation operation) {
        Optional<JournalRules> found = in(operation.serviceVersion());
        if (!operation.rules().has(Versions.Feature.SAFE_JOURNAL_BOUNDS)) {
            warnOfDefaults();
            return found.map(rules -> written.get(rules.since()));
        }
        long share = (long) operation.rules().limits().get(Limit.JOURNAL_MIB) << 20;
        return share == 0 ? found : found.map(rules -> rules.bytesPerClient(share));
    }

    private void warnOfDefaults() {
        if (!hasCheckedDefaults) {
            hasCheckedDefaults = true;
            shrinkingAfter(0)
                    .forEach(text -> LoggerFactory.getLogger("dev.quorate.objects.hosting.JournalVersions")
                            .warn(text));
        }
    }

    /** A warning for each later version whose rules lower a bound without naming it. */
    List<String> shrinkingAfter(int version) {
        return written.tailMap(version, false).values().stream()
                .filter(rules -> !bounds(rules).equals(bounds(inherited.get(rules.since()))))
                .map(
                        rules -> "Below level 5, the journal's bounds shrink to their defaults in service version "
                                + rules.since()
                                + ", even for existing entries. Set keptFor and bytesPerClient in rules that are not yet in effect")
                .toList();
    }

    /** The lines of a {@link Description}. They show the rules as written, as those of earlier releases do. */
    List<String> declarations(int version) {
        return written.headMap(version, true).values().stream()
                .map(each -> "journal since " + each.since() + ": " + bounds(each) + ", readers " + readers(each))
                .toList();
    }

    /** The bounds from level 5 on. The declarations cannot tell a default that is named from one that is not. */
    Optional<String> boundsIn(int version) {
        return in(version).map(JournalVersions::bounds);
    }

    private static String bounds(JournalRules rules) {
        return rules.keptFor().toMillis() + " ms, " + rules.bytesPerClient() + " bytes for each client";
    }

    private static String readers(JournalRules rules) {
        NumberRanges ids = NumberRanges.NONE.with(
                LongStream.range(0, COMPARED_CLIENTS).filter(id -> rules.isReadableBy(new ClientId((int) id))));
        return ids.isEmpty() ? "none" : ids.toString();
    }
}
