package dev.quorate.core.map;

import dev.quorate.core.StateMap;

/** The share of some entries in {@link StateMap#size} and {@link StateMap#bytes}. */
public record Totals(long entries, long bytes) {
    public static final Totals NONE = new Totals(0, 0);

    /** Reads all these entries. */
    public static Totals of(Iterable<StateMap.Entry> entries) {
        Totals all = NONE;
        for (StateMap.Entry entry : entries) {
            all = all.plus(new Totals(1, entry.key().length() + entry.value().length()));
        }
        return all;
    }

    Totals plus(Totals more) {
        return new Totals(entries + more.entries, bytes + more.bytes);
    }

    Totals minus(Totals fewer) {
        return new Totals(entries - fewer.entries, bytes - fewer.bytes);
    }
}
