package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;

/** Limits the defaults in the arguments of one call, which take memory but none of the client's bytes. */
public final class DefaultsBudget {
    /** Counts nothing, because no component is that old. */
    static final DefaultsBudget UNLIMITED = new DefaultsBudget(Integer.MIN_VALUE);

    private static final int MAX_DEFAULTS = 250_000;

    private final int version;
    private int spent;

    /**
     * @param version the service version in effect. Later components are free, because replicas with earlier code accept the call
     */
    public DefaultsBudget(int version) {
        this.version = version;
    }

    /** @param since the first service version with the components that get these defaults */
    void spend(int count, int since) {
        if (since <= version) {
            spent += count;
            if (spent > MAX_DEFAULTS) {
                throw new UnfitException("its records need more than " + MAX_DEFAULTS
                        + " defaults: send fewer at a time, or upgrade the client");
            }
        }
    }
}
