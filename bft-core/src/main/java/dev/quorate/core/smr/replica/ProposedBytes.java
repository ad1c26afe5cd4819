package dev.quorate.core.smr.replica;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.smr.Footprint;
import dev.quorate.core.smr.policy.pacing.CheckpointPolicy;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The {@link Footprint} of what the current primary has proposed. A window has {@link Limit#WINDOW_BYTES}, shared out among its
 * sections, each of which ends with a checkpoint. Once a section's share is used up, a correct primary {@linkplain CheckpointPolicy fills}
 * the section, so that the checkpoint comes and frees the memory. Backups refuse what goes beyond that.
 *
 * <p>What counts is the position alone, not where a replica's stable checkpoint is: so primary and backups always agree. A
 * backup that has missed some proposals counts less than the primary, never more. What a NEW-VIEW proposes again, and what is
 * fetched because others have committed it, is not counted: it had to fit when it was proposed first.
 */
public final class ProposedBytes {
    private final int positions;
    private final long share;
    private final long largest;
    /** How many sections matter at a time: those of the window, and as many below it. */
    private final long sections;

    private View view = View.ZERO;
    private final NavigableMap<Long, Long> bytes = new TreeMap<>();

    public ProposedBytes(Limits limits) {
        this.positions = limits.sectionPositions();
        this.share = limits.sectionBytes();
        this.largest = Footprint.of(limits.maxProposalBytes());
        this.sections = 2L * limits.get(Limit.WINDOW) / positions + 2;
    }

    /** Whether a primary may propose requests at {@code at}: the last batch may exceed the share by itself. */
    boolean hasCapacity(View current, SequenceNumber at) {
        return in(current, at) < share;
    }

    boolean isHalfUsed(View current, SequenceNumber at) {
        return 2 * in(current, at) >= share;
    }

    /** Whether a correct primary may have proposed a batch of {@code length} bytes at {@code at}. */
    public boolean fits(View current, SequenceNumber at, int length) {
        return in(current, at) + Footprint.of(length) <= share + largest;
    }

    /** Counts a proposal of the current view's primary. */
    public void add(View current, SequenceNumber at, int length) {
        if (!current.equals(view)) {
            view = current;
            bytes.clear();
        }
        bytes.put(section(at), in(current, at) + Footprint.of(length));
        bytes.headMap(section(at) - sections, true).clear();
    }

    private long in(View current, SequenceNumber at) {
        return current.equals(view) ? bytes.getOrDefault(section(at), 0L) : 0;
    }

    private long section(SequenceNumber at) {
        return (at.value() - 1) / positions;
    }
}
