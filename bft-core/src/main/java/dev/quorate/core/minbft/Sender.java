package dev.quorate.core.minbft;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReplicaMessage;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Tracks the view and votes of a stream's sender, to decide which messages it may send next. This is rule 3 of
 * docs/internals/minbft.md. A message that does not {@linkplain #counts count} only uses up its counter.
 */
final class Sender {
    private final MinBftParts rules;
    private final long window;

    /** The checkpoint to which the stream's start belongs. Votes at or below it no longer matter. */
    private SequenceNumber settled = SequenceNumber.ZERO;

    /** Up to this view, the sender may have sent another NEW-VIEW before this replica joined the stream. */
    private View doubtful = View.ZERO;

    private View view = View.ZERO;
    /**
     * Whether this replica has handled the stream since the sender moved to {@link #view}, rather than joining later.
     */
    private boolean followed = true;

    private Optional<MinNewView> newView = Optional.empty();
    private long newViewCounter;
    /** The header of the last PREPARE of the sender as the primary of its view; null if there is none. */
    private MinPrepare proposed;

    /** The last position that the beginning of the sender's view requires it to propose again. */
    private SequenceNumber demanded = SequenceNumber.ZERO;

    /** The positions at which the sender voted in its view, up to a window below the highest one. */
    private final NavigableSet<SequenceNumber> voted = new TreeSet<>();

    Sender(MinBftParts rules, long window) {
        this.rules = rules;
        this.window = window;
    }

    /** The latest view that the sender has moved to. */
    View view() {
        return view;
    }

    /** Whether the sender is known to have sent neither a NEW-VIEW nor a PREPARE in its view. */
    boolean maySayNewView() {
        return followed && newView.isEmpty() && proposed == null;
    }

    /** The NEW-VIEW that the sender sent as the primary of its view. */
    Optional<MinNewView> newView() {
        return newView.filter(begun -> followed);
    }

    /** The counter of {@link #newView}. */
    long newViewCounter() {
        return newViewCounter;
    }

    /** The header of the last PREPARE of the sender in its view. */
    Optional<MinPrepare> proposed() {
        return Optional.ofNullable(proposed);
    }

    // --- which messages count

    /**
     * Whether a correct replica may send this message next. Each VIEW-CHANGE leads to a higher view. A replica votes only in
     * its view, and once at a position. The primary sends one NEW-VIEW, proposes at rising positions, and follows the view's
     * beginning. The answer must not depend on where a replica joined the stream.
     *
     * @param beginning of the message's view, if it is a vote
     */
    boolean counts(ReplicaMessage message, long counter, Optional<Beginning> beginning) {
        if (message instanceof MinViewChange viewChange) {
            return rules.leaves(view, viewChange.view());
        } else if (isUseless(message)) {
            return false;
        } else if (message instanceof MinNewView begun) {
            return begun.view().equals(view) && maySayNewView();
        }
        Vote vote = Vote.in(message, counter).orElseThrow();
        MinPrepare proposal = vote.prepare();
        return rules.countsIn(view, proposal.view())
                && beginning.isPresent()
                && vote.counter() > beginning.get().newView()
                && rules.mayStand(proposal, beginning.get().allows(proposal.sequenceNumber(), proposal.digest()))
                && (message instanceof MinPrepare own
                        ? rules.isInOrder(own, rises(own, beginning.get()))
                        : rules.counts(isFirst(proposal.sequenceNumber())));
    }

    /**
     * Positions must rise, but gaps are allowed: a replica that joined in the middle could not detect them. A gap that no marker
     * voids only costs the primary its view.
     */
    private boolean rises(MinPrepare prepare, Beginning beginning) {
        SequenceNumber low = newView.map(MinNewView::low).orElse(beginning.low());
        return prepare.sequenceNumber().isAfter(proposed != null ? proposed.sequenceNumber() : low);
    }

    /**
     * Whether this is the sender's first vote at the position. A vote a window or more below its highest one is
     * refused, because a correct replica's stable checkpoint covers that position.
     */
    private boolean isFirst(SequenceNumber at) {
        return !voted.contains(at) && (voted.isEmpty() || at.plus(window).isAfter(voted.last()));
    }

    /**
     * Whether a message cannot matter: it is from an earlier epoch, votes at a settled position, or is a NEW-VIEW that may not be
     * the first.
     */
    boolean isUseless(ReplicaMessage message) {
        return message instanceof MinPast
                || (message instanceof MinNewView begun
                        && (!followed || begun.view().compareTo(doubtful) <= 0))
                || isSettled(message);
    }

    boolean isSettled(ReplicaMessage message) {
        return MinMessages.positionOf(message)
                .filter(at -> !at.isAfter(settled))
                .isPresent();
    }

    /** Whether this replica must know the beginning of a message's view to judge it. */
    boolean needsBeginning(ReplicaMessage message) {
        return !isUseless(message)
                && MinMessages.proposalIn(message)
                        .filter(proposal -> rules.countsIn(view, proposal.view()))
                        .isPresent();
    }

    /** Whether the sender chose this proposal in its present view, and did not have to propose it again. */
    boolean hasChosen(MinPrepare prepare) {
        return prepare.view().equals(view) && prepare.sequenceNumber().isAfter(demanded);
    }

    // --- state changes

    /** Updates the sender's state with a handled message that counts. */
    void note(ReplicaMessage message, long counter, Optional<Beginning> beginning) {
        if (message instanceof MinViewChange viewChange) {
            goTo(viewChange.view(), true);
        } else if (message instanceof MinNewView begun) {
            newView = Optional.of(begun);
            newViewCounter = counter;
        } else {
            SequenceNumber at = MinMessages.positionOf(message).orElseThrow();
            if (message instanceof MinPrepare prepare) {
                proposed = prepare.header();
                demanded = beginning.map(Beginning::high).orElse(SequenceNumber.ZERO);
            } else {
                voted.add(at);
                while (!voted.first().plus(window).isAfter(voted.last())) {
                    voted.pollFirst();
                }
            }
        }
    }

    /** Marks votes at or below {@code checkpoint} as no longer relevant. */
    void settle(SequenceNumber checkpoint) {
        settled = checkpoint;
    }

    /**
     * Resets the sender's state when this replica joins the stream in the middle.
     *
     * @param there the view of the last known VIEW-CHANGE before the new start
     * @param lastKnown the highest view that the sender may have moved to before the new start
     */
    void joinIn(View there, View lastKnown) {
        doubtful = lastKnown;
        goTo(there, false);
    }

    /** Restores this replica's own state after a restart from {@code newest}, the last message that it sent. */
    void resume(ReplicaMessage newest, long counter) {
        if (!(newest instanceof MinPast)) {
            goTo(MinMessages.viewOf(newest), true);
            settled = SequenceNumber.ZERO;
            note(newest, counter, Optional.empty());
        }
    }

    private void goTo(View there, boolean isFollowed) {
        view = there;
        followed = isFollowed;
        newView = Optional.empty();
        proposed = null;
        voted.clear();
    }
}
