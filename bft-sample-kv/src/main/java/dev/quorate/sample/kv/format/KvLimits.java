package dev.quorate.sample.kv.format;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Limit;

/**
 * The store's size limits. They are constants, because replicas with different limits would diverge.
 */
public final class KvLimits {
    public static final int MAX_KEY_BYTES = 1 << 10;
    public static final int MAX_VALUE_BYTES = 256 << 10;
    /** The maximum size of a result. A scan stops short of it, and reports that more entries follow. */
    public static final int MAX_RESULT_BYTES = 512 << 10;
    /** The maximum number of entries that one scan returns. */
    public static final int MAX_SCAN_ENTRIES = 10_000;
    /** The default quota, counting keys, values and {@link #ENTRY_OVERHEAD_BYTES} per entry. */
    public static final long DEFAULT_STORE_BYTES = 256L << 20;
    /** The bytes charged to the quota for each entry, in addition to its key and value. */
    public static final int ENTRY_OVERHEAD_BYTES = 128;

    /** The largest operation, a compare-and-set, has a key and two values; 64 bytes are for codes and lengths. */
    private static final int MAX_OPERATION_BYTES = MAX_KEY_BYTES + 2 * MAX_VALUE_BYTES + 64;

    private KvLimits() {}

    /** Throws {@link ConfigException} if the cluster's limits are too low for the store's largest operations or results. */
    public static void requireRoom(ClusterConfig cluster) {
        require(cluster, Limit.MAX_OPERATION_BYTES, MAX_OPERATION_BYTES);
        require(cluster, Limit.MAX_RESULT_BYTES, MAX_RESULT_BYTES);
    }

    private static void require(ClusterConfig cluster, Limit limit, int bytes) {
        if (cluster.limits().get(limit) < bytes) {
            throw new ConfigException("the key-value store needs " + limit.configName() + " to be at least " + bytes
                    + " bytes; the cluster configuration says "
                    + cluster.limits().get(limit));
        }
    }
}
