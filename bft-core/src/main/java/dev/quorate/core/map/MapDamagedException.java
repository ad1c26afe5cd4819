package dev.quorate.core.map;

/** This replica cannot use its map until it has fetched a state. The message says what is wrong. */
public final class MapDamagedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MapDamagedException(String message) {
        super(message);
    }
}
