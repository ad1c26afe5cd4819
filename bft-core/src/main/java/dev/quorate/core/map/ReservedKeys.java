package dev.quorate.core.map;

import dev.quorate.core.CallRules;
import dev.quorate.core.KeyRange;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** The prefixes under which the library keeps outcomes and timers in a service's map. From level 9, the service does not see them. */
public final class ReservedKeys {
    /** Bound while the library works on a map that the service has handed to it, perhaps inside a view of its own. */
    private static final ScopedValue<Boolean> REVEALED = ScopedValue.newInstance();

    /** In key order. One may lie within another. */
    private final List<KeyRange> ranges = new ArrayList<>();

    /** By prefix. */
    private final Map<Bytes, Function<StateMap, Totals>> storedTotals = new TreeMap<>();

    /** The entries whose totals are not stored. They are counted once, and {@link Tree#tally} follows their changes. */
    private Optional<KeyRange> tallied = Optional.empty();

    /** Their totals before the tally began; null until a service asks for the size of its map. */
    private Totals beforeTally;

    /** Those of the last operation. They apply only without a host. */
    private CallRules lastRules = CallRules.newest();

    private boolean isAlwaysRevealed;

    ReservedKeys() {}

    /** Reserves a prefix whose entries record their own totals. To be called before the replica starts. */
    public void reserve(Bytes prefix, Function<StateMap, Totals> totals) {
        add(prefix);
        storedTotals.put(prefix, totals);
    }

    /** Reserves a prefix whose entries, all in the given range, have to be counted. To be called once, before the replica starts. */
    public void reserveAndCount(Bytes prefix, KeyRange entries) {
        add(prefix);
        tallied = Optional.of(entries);
    }

    private void add(Bytes prefix) {
        ranges.add(KeyRange.withPrefix(prefix));
        ranges.sort(Comparator.comparing(KeyRange::from));
    }

    /** Hides nothing from a service that is itself a part of the library, and shows its map to no user's code. */
    public void revealAlways() {
        isAlwaysRevealed = true;
    }

    /** Runs the library's own writes of reserved keys. */
    public static void reveal(Runnable writes) {
        ScopedValue.where(REVEALED, true).run(writes);
    }

    /** Runs the library's own reads of reserved keys. */
    public static <T> T revealed(Supplier<T> reads) {
        return ScopedValue.where(REVEALED, true).call(reads::get);
    }

    void onOperation(CallRules rules) {
        lastRules = rules;
    }

    /** The ranges that the running code must not see, in key order. */
    List<KeyRange> hidden() {
        return isHiding() ? ranges : List.of();
    }

    private boolean isHiding() {
        return !isAlwaysRevealed
                && !REVEALED.isBound()
                && ServiceScope.rules().orElse(lastRules).has(Versions.Feature.HIDDEN_BOOKKEEPING);
    }

    /** The prefix that hides a key from the running code, if any. */
    Optional<Bytes> prefixHiding(Bytes key) {
        for (KeyRange range : ranges) {
            if (range.contains(key) && isHiding()) {
                return Optional.of(range.from());
            }
        }
        return Optional.empty();
    }

    boolean isTallied(Bytes key) {
        return tallied.isPresent() && tallied.get().contains(key);
    }

    /** The totals of the hidden entries. No budget pays for this, because replicas count at different times. */
    Totals hiddenIn(Tree tree) {
        if (!isHiding()) {
            return Totals.NONE;
        }
        StateMap whole = Transaction.reading(tree, Budget.unlimited());
        if (beforeTally == null) {
            beforeTally = tallied.map(range -> count(whole, range))
                    .orElse(Totals.NONE)
                    .minus(tree.tally());
        }
        Totals all = beforeTally.plus(tree.tally());
        for (Function<StateMap, Totals> stored : storedTotals.values()) {
            all = all.plus(stored.apply(whole));
        }
        return all;
    }

    private static Totals count(StateMap map, KeyRange range) {
        Totals all = Totals.NONE;
        for (StateMap.Entry entry : map.range(range.from(), range.to())) {
            all = all.plus(new Totals(1, entry.key().length() + entry.value().length()));
        }
        return all;
    }

    /** Another state has replaced the map. */
    void onReplaced() {
        beforeTally = null;
    }
}
