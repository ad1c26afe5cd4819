package dev.quorate.core;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;

/**
 * A host and a port, written as {@code host:port}, or as {@code [host]:port} for IPv6. {@link ClusterConfig.ReplicaInfo} checks
 * whether a replica can use them.
 *
 * @param host a name or an IP address, without brackets
 */
public record Address(String host, int port) {
    /**
     * Parses the format of {@link #toString}.
     *
     * @throws IllegalArgumentException if the string is not an address
     */
    public static Address parse(String text) {
        // Replicas refuse a change with these messages, so they are part of the replicated state.
        int colon = text.lastIndexOf(':');
        String host = text.substring(0, Math.max(colon, 0));
        String port = text.substring(colon + 1);
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        if (host.isEmpty() || (!bracketed && host.contains(":"))) {
            throw new IllegalArgumentException(
                    "address has to be host:port, or [host]:port for IPv6, not '" + text + "'");
        }
        try {
            return new Address(bracketed ? host.substring(1, host.length() - 1) : host, Integer.parseInt(port));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("address: '" + port + "' is not a port", e);
        }
    }

    /** Returns the address of a replica. */
    public static Address of(ClusterConfig.ReplicaInfo replica) {
        return new Address(replica.host(), replica.port());
    }

    /** Returns whether both addresses are equal apart from spelling. Host names are not resolved. */
    public boolean isSameAs(Address other) {
        return port == other.port && canonicalHost().equals(other.canonicalHost());
    }

    private String canonicalHost() {
        try {
            // The brackets make Java parse the address, and never ask a name server.
            return isIpv6() ? InetAddress.getByName("[" + host + "]").getHostAddress() : host.toLowerCase(Locale.ROOT);
        } catch (UnknownHostException e) {
            return host.toLowerCase(Locale.ROOT);
        }
    }

    private boolean isIpv6() {
        return host.contains(":");
    }

    @Override
    public String toString() {
        return (isIpv6() ? "[" + host + "]" : host) + ":" + port;
    }
}
