package dev.quorate.core.smr.replica;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Batch;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.execution.EpochEnd;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.wire.Batches;

/**
 * Decides when the primary heads for the next checkpoint without waiting for load, and with what. From level 3 on it proposes one
 * {@linkplain Batch#MARKER marker}. Below, it fills each position, with a null batch if no request waits.
 *
 * <p>{@link Reason} lists why, and how often.
 *
 * <p>Budget: a checkpoint costs a snapshot, so the primary rests before it begins a fill that others ask for. It waits until the last
 * fill's checkpoint is stable: otherwise states that are slow to write would queue up, and requests behind them. If a snapshot has held
 * up the service, requests then have it for twice as long. And all clients together get at most {@value #POSITIONS_PER_TICK}
 * null batches for each status interval of rest, or one marker for {@value #TICKS_PER_MARKER} intervals.
 *
 * <p>Backups have to allow for the rest, but cannot know the lag of the primary's service. So the time that a checkpoint took to become
 * stable, which all replicas see, bounds the rest after it.
 */
final class CheckpointPolicy {
    /** Every reason for a checkpoint on demand. */
    enum Reason {
        /** A client wants a proof or a backup. It waits for the rest and the cool-down. */
        CLIENT,
        /** A replica {@linkplain OrderlyStop stops}. It waits for the cool-down, and is heard once in an idle status interval. */
        STOP,
        /** The service has deleted much from its map. That waits for the cool-down. */
        SHRUNK_MAP,
        /** Views keep changing, and each adds to memory and store. */
        VIEWS,
        /** MinBFT has to move its starts before a faulty replica renews the epoch again. */
        RENEWAL
    }

    /** The rest lasts one status interval for this many positions between two checkpoints. */
    private static final int POSITIONS_PER_TICK = 22;

    /** The longest rest after a marker, whose cost hardly grows with the distance between checkpoints. */
    private static final int TICKS_PER_MARKER = 3;

    /** A fill begins when so many views were entered with the same stable checkpoint. */
    private static final int MOST_VIEWS = 3;

    /** A client may wait for one checkpoint, the rest, and its own checkpoint. These may take so much of its timeout. */
    private static final double SHARE_OF_TIMEOUT = 0.8;

    private final Batch filler;
    private final Window window;
    private final Execution execution;
    private final long restTicks;
    private final long longestWaitTicks;

    /** The checkpoint up to which this replica fills if it is the primary. */
    private SequenceNumber upTo = SequenceNumber.ZERO;

    private long ticksToRest;
    private final long idleTicks;
    private long ticksToNextStop;
    private final EpochEnd epochEnd;
    /** Whether the primary has padded towards the epoch's end in this status interval. */
    private boolean hasPadded;

    /** The stable checkpoint at the last tick, and for how many more ticks the service belongs to requests after its snapshot. */
    private SequenceNumber stable = SequenceNumber.ZERO;

    private long ticksToCatchUp;

    /** For how many more ticks it may belong to them at any primary. */
    private long mostTicksToCatchUp;

    /** For how many ticks the service has had a later checkpoint than the stable one. */
    private long unstableTicks;

    /** The checkpoint that clients waited for at the last tick, and for how many ticks they have. */
    private SequenceNumber awaited = SequenceNumber.ZERO;

    private long awaitedTicks;

    /** The stable checkpoint when the last view was entered, and how many views were entered with it. */
    private SequenceNumber stableAtEntry = SequenceNumber.ZERO;

    private long views;

    CheckpointPolicy(ClusterConfig config, Window window, EpochEnd epochEnd, Execution execution) {
        this.epochEnd = epochEnd;
        this.idleTicks = Retransmission.idleTicks(config.limits());
        this.window = window;
        this.execution = execution;
        this.filler =
                config.versions().has(Versions.Feature.CHECKPOINTS_ON_DEMAND) ? Batch.MARKER : Batches.nullBatch();
        long ticks = 1L + (config.limits().get(Limit.CHECKPOINT_INTERVAL) - 1) / POSITIONS_PER_TICK;
        this.restTicks = filler.isMarker() ? Math.min(ticks, TICKS_PER_MARKER) : ticks;
        this.longestWaitTicks = (long) (SHARE_OF_TIMEOUT
                * config.limits().get(Limit.CLIENT_TIMEOUT)
                / config.limits().get(Limit.STATUS_INTERVAL));
        if (filler.isMarker() && config.usig().isPresent() && config.epoch().renewals() > 0) {
            request(Reason.RENEWAL, window.low().next());
        }
    }

    /** What the primary proposes to get nearer to the next checkpoint, for whichever reason. */
    Batch filler() {
        return filler;
    }

    /** Asks for the checkpoint that covers {@code at}. A request that has to wait is dropped: its cause repeats it. */
    void request(Reason reason, SequenceNumber at) {
        boolean mustWait =
                switch (reason) {
                    case CLIENT -> ticksToRest > 0 || ticksToCatchUp > 0;
                    case STOP -> ticksToNextStop > 0 || isBusy();
                    case SHRUNK_MAP -> isBusy();
                    case VIEWS, RENEWAL -> false;
                };
        if (mustWait) {
            return;
        }
        if (reason == Reason.STOP) {
            ticksToNextStop = idleTicks;
        }
        if (at.isAfter(upTo)) {
            upTo = window.checkpointAtOrAbove(at);
            ticksToRest = reason == Reason.RENEWAL ? 0 : restTicks;
        }
    }

    /** A view was entered. */
    void onEntered() {
        views = window.low().equals(stableAtEntry) ? views + 1 : 1;
        stableAtEntry = window.low();
        if (views >= MOST_VIEWS) {
            request(Reason.VIEWS, stableAtEntry.next());
        }
    }

    /** After every event: begins the fill that clients wait for, unless it is time to rest. */
    void beginIfWanted() {
        if (isAhead(wanted())) {
            request(Reason.CLIENT, wanted());
        }
    }

    /** The checkpoint that the primary heads for. It approaches a distant end of the epoch only once in a status interval. */
    SequenceNumber target(SequenceNumber proposed) {
        boolean ends = epochEnd.needsMoreThan(upTo) && !(hasPadded && epochEnd.isFarFrom(proposed));
        return ends ? epochEnd.at() : upTo;
    }

    /** The primary pads on its way to the {@link #target}. */
    void onPadded(SequenceNumber proposed) {
        hasPadded |= epochEnd.needsMoreThan(proposed);
    }

    /** Whether the last fill's checkpoint is not stable yet, or the service has yet to catch up after a snapshot. */
    private boolean isBusy() {
        return upTo.isAfter(stable) || ticksToCatchUp > 0;
    }

    /** A status interval has passed, and the service has recently taken {@code lagTicks} for a batch. */
    void onTick(long lagTicks) {
        hasPadded = false;
        ticksToNextStop = Math.max(0, ticksToNextStop - 1);
        if (window.low().equals(stable)) {
            mostTicksToCatchUp = Math.max(0, mostTicksToCatchUp - 1);
            ticksToCatchUp = Math.max(0, ticksToCatchUp - 1);
        } else {
            mostTicksToCatchUp = Math.max(0, Math.min(2 * unstableTicks, longestWaitTicks - 2 * unstableTicks));
            ticksToCatchUp = Math.min(2 * lagTicks, mostTicksToCatchUp);
            unstableTicks = 0;
        }
        stable = window.low();
        boolean isLastStable =
                !window.checkpointBelow(execution.scheduled().next()).isAfter(stable);
        unstableTicks += isLastStable ? 0 : 1;
        ticksToRest = upTo.isAfter(stable) ? restTicks : Math.max(0, ticksToRest - 1);
        // A backup cannot tell which checkpoints the primary rests after, so it allows for that after each.
        boolean isLastOver = isLastStable && mostTicksToCatchUp == 0;
        awaitedTicks = isLastOver && wanted().equals(awaited) ? awaitedTicks + 1 : 0;
        awaited = wanted();
    }

    /** The checkpoint that clients have waited for longer than a primary may rest; 0 if there is none. */
    SequenceNumber overdue() {
        return isAhead(awaited) && awaitedTicks > restTicks ? awaited : SequenceNumber.ZERO;
    }

    private SequenceNumber wanted() {
        return execution.checkpointRequests().wanted();
    }

    private boolean isAhead(SequenceNumber checkpoint) {
        return checkpoint.isAfter(execution.scheduled());
    }
}
