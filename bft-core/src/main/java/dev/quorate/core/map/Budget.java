package dev.quorate.core.map;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import java.util.function.ObjLongConsumer;

/**
 * What one call has read and rewritten of the map. The counts follow from the call and the tree alone, not from caches or from what
 * was stored when, so every replica stops a call at the same step. Once it is exceeded, every further step fails, too: a service
 * cannot go on by catching the exception. For one thread.
 */
final class Budget {
    private final Limits limits;
    private final boolean boundsNodes;
    private final Thread caller = Thread.currentThread();
    private long reads;
    private long readBytes;
    private long nodeBytes;

    /** Null while the call is within its budget. */
    private String excess;

    Budget(Limits limits) {
        this(limits, true);
    }

    /** @param countsNodes false if the tree may have another shape at another replica */
    Budget(Limits limits, boolean countsNodes) {
        this.boundsNodes = countsNodes && limits.get(Limit.MAX_CALL_NODE_BYTES) > 0;
        this.limits = limits;
    }

    static Budget unlimited() {
        return new Budget(Limits.defaults());
    }

    /** Whether it bounds the nodes that a call rewrites. Such a call must not spill, or it would count a node twice at some replicas. */
    boolean boundsNodes() {
        return boundsNodes;
    }

    boolean isOfThisThread() {
        return caller == Thread.currentThread();
    }

    /** Counts a lookup or an entry of a range. */
    void onRead(int bytes) {
        reads++;
        readBytes += bytes;
        require(reads, Limit.MAX_CALL_READS, "reads more than ", " entries");
        require(readBytes, Limit.MAX_CALL_READ_BYTES, "reads more than ", " bytes");
    }

    /** Counts nodes that the call has copied for the first time. */
    void onCopied(long bytes) {
        nodeBytes += boundsNodes ? bytes : 0;
        require(nodeBytes, Limit.MAX_CALL_NODE_BYTES, "rewrites more than ", " bytes of the map");
    }

    /** Reports each limit of which the call has used more than half, with the amount used. */
    void forEachHalfSpent(ObjLongConsumer<Limit> report) {
        ifHalfSpent(Limit.MAX_CALL_READS, reads, report);
        ifHalfSpent(Limit.MAX_CALL_READ_BYTES, readBytes, report);
        ifHalfSpent(Limit.MAX_CALL_NODE_BYTES, nodeBytes, report);
    }

    private void ifHalfSpent(Limit limit, long used, ObjLongConsumer<Limit> report) {
        if (limits.get(limit) > 0 && used > limits.get(limit) / 2) {
            report.accept(limit, used);
        }
    }

    private void require(long used, Limit limit, String verb, String unit) {
        int most = limits.get(limit);
        if (excess == null && most > 0 && used > most) {
            // This text is a replicated result, so it must not change.
            excess = "The call " + verb + most + unit
                    + ", and has changed nothing. Split it into smaller calls, or raise " + limit.configName();
        }
        requireKept();
    }

    void requireKept() {
        if (excess != null) {
            throw new Transaction.LimitException(excess);
        }
    }
}
