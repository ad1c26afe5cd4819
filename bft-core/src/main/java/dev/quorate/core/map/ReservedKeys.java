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

    /** The same as prefixes, for the lookup that every read and write makes. */
    private Bytes[] prefixes = {};

    /** Measures the entries under each prefix. That is done once, and {@link Tree#tally} follows their changes. */
    private final Map<Bytes, Function<StateMap, Totals>> measures = new TreeMap<>();

    /** The totals of all reserved entries before the tally began; null until a hosted service asks for the size of its map. */
    private Totals beforeTally;

    /** Those of the last operation. They apply only without a host. */
    private CallRules lastRules = CallRules.newest();

    private boolean isAlwaysRevealed;

    ReservedKeys() {}

    /**
     * To be called before the replica starts.
     *
     * @param measure finds the totals of the prefix's entries in the whole map
     */
    public void reserve(Bytes prefix, Function<StateMap, Totals> measure) {
        measures.put(prefix, measure);
        ranges.add(KeyRange.withPrefix(prefix));
        ranges.sort(Comparator.comparing(KeyRange::from));
        prefixes = measures.keySet().toArray(Bytes[]::new);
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
                && ServiceScope.rulesOr(lastRules).has(Versions.Feature.HIDDEN_BOOKKEEPING);
    }

    /** The prefix that hides a key from the running code, if any. */
    Optional<Bytes> prefixHiding(Bytes key) {
        return contains(key) && isHiding() ? prefixOf(key) : Optional.empty();
    }

    boolean contains(Bytes key) {
        return prefixOf(key).isPresent();
    }

    private Optional<Bytes> prefixOf(Bytes key) {
        for (Bytes prefix : prefixes) {
            if (key.startsWith(prefix)) {
                return Optional.of(prefix);
            }
        }
        return Optional.empty();
    }

    /** The totals of the hidden entries. No budget pays for this, because replicas measure at different times. */
    Totals hiddenIn(Tree tree) {
        if (!isHiding()) {
            return Totals.NONE;
        }
        if (!ServiceScope.isHosted()) {
            return measure(tree); // The level may yet be 8, where the tally also counts the service's own writes.
        }
        if (beforeTally == null) {
            beforeTally = measure(tree).minus(tree.tally());
        }
        return beforeTally.plus(tree.tally());
    }

    private Totals measure(Tree tree) {
        StateMap whole = Transaction.reading(tree, Budget.unlimited());
        return measures.values().stream().map(measure -> measure.apply(whole)).reduce(Totals.NONE, Totals::plus);
    }

    /** Another state has replaced the map. */
    void onReplaced() {
        beforeTally = null;
    }
}
