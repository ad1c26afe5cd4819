package dev.quorate.core;

import java.security.Security;

/**
 * Controls how quickly members notice that a replica's host name resolves to a new IP address. They resolve the name for each
 * connection, but Java caches successful lookups for 30 seconds and failed ones for 10. That setting affects the whole process,
 * so Quorate changes it only on request.
 */
public final class HostNames {
    private static final String SECONDS = "2";

    private HostNames() {}

    /**
     * Limits this process's DNS caching to two seconds. Call this first in {@code main}, because Java reads the setting only
     * once.
     */
    public static void cacheBriefly() {
        Security.setProperty("networkaddress.cache.ttl", SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", SECONDS);
    }
}
