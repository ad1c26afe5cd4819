package dev.quorate.core;

/**
 * The limits and timeouts of a cluster's configuration, each with its name, default, valid range and description. All replicas
 * and clients of a cluster must use the same values. A constant without javadoc is described by its {@link #meaning}.
 */
public enum Limit {
    /** Size of one operation. A reconfiguration can only raise it. */
    MAX_OPERATION_BYTES("maxOperationBytes", 1 << 20, 1, 64 << 20, "bytes", "size of one operation"),
    /** Size of one result. A reconfiguration can only raise it. */
    MAX_RESULT_BYTES("maxResultBytes", 1 << 20, 1, 64 << 20, "bytes", "size of one result"),
    WHOLE_REPLY_BYTES(
            "wholeReplyBytes",
            1024,
            0,
            64 << 20,
            "bytes",
            "results up to this size are sent whole by every replica, larger ones by one, and by the others as digests"),
    MAX_BATCH_REQUESTS("maxBatchRequests", 512, 1, 65_536, "requests", "requests ordered as one batch"),
    MAX_BATCH_BYTES("maxBatchBytes", 2 << 20, 1, 128 << 20, "bytes", "size at which a batch takes no more requests"),
    MAX_PREDICTION_BYTES(
            "maxPredictionBytes", 4096, 0, 1 << 20, "bytes", "size of what a service predicts for a batch"),
    MAX_CLOCK_SKEW(
            "maxClockSkewMillis",
            10_000,
            10,
            3_600_000,
            "ms",
            "how far a proposed time may be from a replica's own clock"),
    /** Larger messages between replicas are fragmented. No reconfiguration can change it. */
    MAX_FRAME_BYTES(
            "maxFrameBytes",
            256 << 10,
            4096,
            64 << 20,
            "bytes",
            "larger messages between replicas are sent in pieces of this size"),
    /**
     * Batches between checkpoints (<i>K</i>).
     *
     * <p>Fewer checkpoints speed up writes, but each position since the last one adds about a millisecond to a view
     * change. New clusters with more than four replicas therefore keep the defaults of this limit and of
     * {@code window}.
     */
    CHECKPOINT_INTERVAL("checkpointInterval", 64, 1, 1 << 20, "batches", "batches between checkpoints"),
    /**
     * Batches ordered beyond the stable checkpoint (<i>L</i>).
     *
     * <p>It must be a multiple of {@code checkpointInterval}, and at least twice as large. Ordering stops at the end of
     * the window until a checkpoint is stable, so raise both if your state is slow to write.
     */
    WINDOW(
            "window",
            256,
            2,
            1 << 21,
            "batches",
            "batches ordered beyond the last stable checkpoint; a multiple of checkpointInterval"),
    /**
     * Total size of the batches in the window.
     *
     * <p>Filling about a quarter of it forces an early checkpoint. Raise it if many requests exceed 100 KB.
     */
    WINDOW_BYTES(
            "windowBytes",
            64 << 20,
            1 << 20,
            1 << 30,
            "bytes",
            "size at which the batches of a window take no more requests until the next checkpoint"),
    /** Executed batches retained for lagging replicas. It should cover all that is ordered in a state transfer. */
    HISTORY_BYTES(
            "historyBytes",
            64 << 20,
            0,
            1 << 30,
            "bytes",
            "executed batches kept for replicas that are behind by less than that"),
    /** Batches proposed but not yet committed. */
    PIPELINE_DEPTH("pipelineDepth", 8, 1, 65_536, "batches", "batches proposed and not yet committed"),
    /** Sessions with one client's key. Beyond this, the least recently used one is evicted. */
    SESSIONS_PER_CLIENT(
            "sessionsPerClient",
            16,
            1,
            65_536,
            "sessions",
            "sessions of one client; beyond this, the least recently used one is evicted"),
    /** Requests in flight, and replies retained. */
    REQUESTS_PER_SESSION(
            "requestsPerSession",
            64,
            1,
            65_536,
            "requests",
            "requests that one session may have in flight, and replies kept for it"),
    /**
     * Results retained for retransmission, across all clients.
     *
     * <p>It must exceed {@code maxResultBytes} by at least 128. At the limit, the client with the most results loses
     * its oldest. If the results since the stable checkpoint exceed a quarter of the limit, execution pauses at the
     * next checkpoint for up to 50 status intervals. Results under 16 KiB count regardless of age, so raise the limit
     * if they alone fill that quarter.
     */
    KEPT_RESULT_BYTES(
            "keptResultBytes",
            96 << 20,
            65_536,
            1 << 30,
            "bytes",
            "results kept for clients that ask again, of all clients"),
    /** How often a replica asks for missing messages. */
    STATUS_INTERVAL("statusIntervalMillis", 100, 10, 600_000, "ms", "how often a replica that lacks something asks"),
    /** How often an idle replica reports its position. */
    IDLE_STATUS_INTERVAL(
            "idleStatusIntervalMillis", 1_000, 10, 600_000, "ms", "how often an idle replica says where it is"),
    /** Initial timeout for a silent primary, whose tenure, or minimum term, is 3 or 20 times this. */
    VIEW_TIMEOUT(
            "viewTimeoutMillis", 1_000, 50, 600_000, "ms", "initial timeout after which a silent primary is replaced"),
    /** When a client retransmits to all replicas. It complains about calls that take half as long. */
    CLIENT_RETRY(
            "clientRetryMillis",
            500,
            10,
            600_000,
            "ms",
            "when a client first asks all replicas; it complains of calls that take half that"),
    /**
     * When a call times out.
     *
     * <p>If <i>f</i> is 3 or more, raise it above 3(<i>f</i>+1) times {@code viewTimeoutMillis}, so that calls outlast
     * the short tenures of <i>f</i> faulty primaries.
     */
    CLIENT_TIMEOUT("clientTimeoutMillis", 10_000, 10, 3_600_000, "ms", "when a client's invocation gives up"),
    MAX_CALL_READS(
            "maxCallReads", 0, 0, 1 << 30, "entries", "entries of the map that one call may read; 0 for any number"),
    MAX_CALL_READ_BYTES(
            "maxCallReadBytes", 0, 0, 1 << 30, "bytes", "keys and values that one call may read; 0 for any size"),
    /** Size of the tree nodes that one call may rewrite, except in a wrapper's hidden map; 0 for any size. */
    MAX_CALL_NODE_BYTES(
            "maxCallNodeBytes", 0, 0, 1 << 30, "bytes", "nodes of the map that one call may rewrite; 0 for any size"),
    QUOTA_MIB(
            "quotaMib",
            0,
            0,
            1 << 30,
            "MiB",
            "replaces the quota of a service that reads it, like the sample store; 0 for its own"),
    /**
     * Outcomes retained per client for idempotency keys; 0 refuses calls with a key.
     *
     * <p>A program without RocksDB creates clusters with 256.
     */
    KEYED_CALL_MIB(
            "keyedCallMib",
            0,
            0,
            1 << 20,
            "MiB",
            "outcomes of calls with a key that are kept for one client; 0 refuses such calls"),
    /** Minimum retention of an outcome. Below a day, it also shortens the lifetime of requests. */
    KEYED_CALL_SECONDS(
            "keyedCallSeconds", 86_400, 1, 1 << 30, "s", "how long the outcome of a call with a key is kept at least"),
    /** Period in which up to <i>f</i> other primaries are tried for speed; 0 disables trials. */
    PRIMARY_TRIAL_SECONDS(
            "primaryTrialSeconds",
            600,
            0,
            1 << 20,
            "s",
            "in this time, up to f other primaries are tried for speed; 0 compares no primaries"),
    /** Entries per page of a watchable collection; 0 refuses page reads and proofs. */
    MAX_PAGE_ENTRIES(
            "maxPageEntries",
            0,
            0,
            1 << 20,
            "entries",
            "entries that a client may read in one call from a collection that it may watch; 0 refuses such reads"),
    STRIPE_BYTES(
            "stripeBytes",
            0,
            0,
            1 << 30,
            "bytes",
            "proposals of at least this size are erasure-coded and relayed by the backups; 0 sends all of them whole"),
    TIMERS_PER_BATCH(
            "timersPerBatch",
            16,
            0,
            65_536,
            "timers",
            "timers of one client that fire in a batch; 0 pauses all timers"),
    JOURNAL_MIB(
            "journalMib", 0, 0, 1 << 30, "MiB", "replaces each client's share of the journal; 0 for the service's own"),
    TOOLBOX_QUOTA_PERCENT("toolboxQuotaPercent", 100, 1, 1_000_000, "percent", "scales all quotas of the Toolbox"),
    KEPT_RESULT_SECONDS(
            "keptResultSeconds",
            14_400,
            1,
            1 << 30,
            "s",
            "how long a session may be idle before its results can expire"),
    /**
     * How many PBFT votes an external key signs at once, rounded down to a power of two. 0 chooses the highest number
     * that needs no extra heap.
     */
    VOTES_PER_SIGNATURE(
            "votesPerSignature",
            0,
            0,
            64,
            "votes",
            "PBFT votes that an external key signs at once; 0 for the most that need no extra heap");

    private final String configName;
    private final int defaultValue;
    private final int min;
    private final int max;
    private final String unit;
    private final String meaning;

    Limit(String configName, int defaultValue, int min, int max, String unit, String meaning) {
        this.configName = configName;
        this.defaultValue = defaultValue;
        this.min = min;
        this.max = max;
        this.unit = unit;
        this.meaning = meaning;
    }

    public String configName() {
        return configName;
    }

    public int defaultValue() {
        return defaultValue;
    }

    public int min() {
        return min;
    }

    public int max() {
        return max;
    }

    public String unit() {
        return unit;
    }

    /** Returns the short description that {@code cluster.yaml} and the command {@code limits} show. */
    public String meaning() {
        return meaning;
    }
}
