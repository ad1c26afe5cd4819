package dev.quorate.core;

import java.security.Security;

/**
 * How soon a member finds a replica whose host name has got another IP address. Members look a name up for each connection,
 * but Java caches an answer for 30 seconds, and a failure for 10. That setting belongs to the whole process, so Quorate
 * changes it only when a program asks.
 */
public final class HostNames {
    private static final String SECONDS = "2";

    private HostNames() {}

    /** Has this process cache look-ups for two seconds. Call it first in {@code main}: Java reads the setting only once. */
    public static void cacheBriefly() {
        Security.setProperty("networkaddress.cache.ttl", SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", SECONDS);
    }
}
