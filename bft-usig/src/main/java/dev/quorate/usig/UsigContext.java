package dev.quorate.usig;

import dev.quorate.crypto.Bytes;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Where one USIG lives, and how it is configured.
 *
 * @param directory holds its state, or the description of its device; each USIG has its own
 * @param settings the provider's settings, from the cluster's configuration: the same for every replica
 * @param clusterId the cluster's id; since 2.0. With {@code replica}, it lets a provider find its key in a device after losing the
 *     directory. Both are empty until a party's card has joined a cluster, so label such a key when it is first opened
 * @param replica the N of {@code usig-N}, which never changes; since 2.0. Both may also be empty in a call that only verifies or
 *     describes
 */
public record UsigContext(
        Path directory, Map<String, String> settings, Optional<Bytes> clusterId, OptionalInt replica) {
    /** Copies {@code settings}. */
    public UsigContext {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    /** Creates a context that names no cluster or replica. */
    public UsigContext(Path directory, Map<String, String> settings) {
        this(directory, settings, Optional.empty(), OptionalInt.empty());
    }

    /** Creates a context with the provider's default settings. */
    public UsigContext(Path directory) {
        this(directory, new TreeMap<>());
    }

    /**
     * Returns a copy that names a cluster, and one of its replicas by number.
     *
     * @since 2.0
     */
    public UsigContext forReplica(Bytes cluster, int number) {
        return new UsigContext(directory, settings, Optional.of(cluster), OptionalInt.of(number));
    }

    /** Returns the value of a setting, or {@code otherwise} where it is not set. */
    public String setting(String name, String otherwise) {
        return settings.getOrDefault(name, otherwise);
    }

    /** Throws {@link IllegalArgumentException}, listing {@code known}, if there is any other setting. */
    public void requireKnown(String provider, List<String> known) {
        for (String name : settings.keySet()) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException("the USIG '" + provider + "' has no setting '" + name + "'; known: "
                        + String.join(", ", known));
            }
        }
    }
}
