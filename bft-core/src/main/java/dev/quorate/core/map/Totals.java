package dev.quorate.core.map;

import dev.quorate.core.StateMap;

/** The share of some entries in {@link StateMap#size} and {@link StateMap#bytes}. */
public record Totals(long entries, long bytes) {
    public static final Totals NONE = new Totals(0, 0);

    Totals plus(Totals more) {
        return new Totals(entries + more.entries, bytes + more.bytes);
    }

    Totals minus(Totals fewer) {
        return new Totals(entries - fewer.entries, bytes - fewer.bytes);
    }
}
