package dev.quorate.core.config;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.crypto.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Reads the configuration that a reconfiguration leads to, once in a process. A replica needs it three times, and each client
 * once, while the cluster pauses between two epochs. Each time would parse it and check all its keys. Thread-safe.
 *
 * <p>Bound: {@value #KEPT} configurations. Replicas and clients read only those that administrators or a quorum have signed.
 */
public final class NextConfigurations {
    private static final int KEPT = 4;

    /** The oldest first. */
    private static final SequencedMap<Bytes, ClusterConfig> PARSED = new LinkedHashMap<>();

    private NextConfigurations() {}

    /** Throws {@link ConfigException} if the text is no valid configuration. */
    public static synchronized ClusterConfig parse(Bytes yaml) {
        ClusterConfig config = PARSED.get(yaml);
        if (config == null) {
            config = ClusterConfigYaml.parse(
                    new String(yaml.unsafeArray(), StandardCharsets.UTF_8), "the next configuration");
            PARSED.put(yaml.compact(), config);
            if (PARSED.size() > KEPT) {
                PARSED.pollFirstEntry();
            }
        }
        return config;
    }
}
