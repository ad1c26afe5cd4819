package dev.quorate.core.minbft;

import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * The stream of one replica: what it sends with its USIG, in the order of the counters (Veronese et al. 2013, section 4.2).
 * Every replica handles it strictly in that order, so a faulty sender cannot hide a message from some.
 *
 * <p>{@link #counts} decides whether a correct replica may send a message at this point. A message that does not count only takes
 * up its counter.
 *
 * <p>Bounds: {@link #WAITING} messages or {@link #WAITING_BYTES} that came too early; what exceeds that is dropped and fetched
 * again. For handled messages, see {@link StreamRoom}.
 */
final class Stream {
    private static final int WAITING = 1024;
    private static final long WAITING_BYTES = 32 << 20;

    final ReplicaId of;
    private final boolean isOwn;
    private final MinParts rules;
    private final long window;
    /** All handled messages from the start on, without a gap. */
    final NavigableMap<Long, Verified<? extends ReplicaMessage>> log = new TreeMap<>();
    /** Those of them that do not count. */
    private final NavigableSet<Long> idle = new TreeSet<>();

    final StreamRoom room;

    /** Until which stable checkpoint the store keeps each message; only those stored since the last restart. */
    final NavigableMap<Long, SequenceNumber> durableUpTo = new TreeMap<>();

    private final NavigableMap<Long, Verified<? extends ReplicaMessage>> waiting = new TreeMap<>();
    private long waitingBytes;
    private int mostWaiting = WAITING;
    private long mostWaitingBytes = WAITING_BYTES;
    private long start = 1;
    private long next = 1;
    /** The last VIEW-CHANGE before the start. */
    private Optional<StreamPosition.Left> leftBeforeStart = Optional.empty();
    /** The checkpoint to which the start belongs. Votes up to there decide nothing any more. */
    private SequenceNumber settled = SequenceNumber.ZERO;

    /** Up to this view, the sender may have sent another NEW-VIEW before this replica joined. */
    private View doubtful = View.ZERO;

    // --- the sender's place, according to the messages that were handled

    private View view = View.ZERO;
    /** Whether this replica has handled all that the sender sent in that view. */
    private boolean followed = true;

    private Optional<MinNewView> newView = Optional.empty();
    private long newViewCounter;
    /** The last position that the sender proposed as the primary of its view; null if there is none. */
    private SequenceNumber proposed;

    /** Up to this position, the sender proposes again what its view begins with. */
    private SequenceNumber demanded = SequenceNumber.ZERO;

    /** The positions at which the sender voted in its view, up to a window below the highest one. */
    private final NavigableSet<SequenceNumber> voted = new TreeSet<>();

    /** How many votes of its view are remembered. */
    private int votes;

    Stream(ReplicaId of, boolean isOwn, MinParts rules, long window, Limits limits) {
        this.of = of;
        this.isOwn = isOwn;
        this.rules = rules;
        this.window = window;
        this.room = new StreamRoom(window, limits);
    }

    /** The first counter that is remembered. */
    long start() {
        return start;
    }

    /** The counter of the message that is to be handled next. */
    long next() {
        return next;
    }

    /** The view for which the sender left last. */
    View view() {
        return view;
    }

    /** Whether this replica has handled all that the sender sent in its view. */
    boolean isFollowed() {
        return followed;
    }

    /** The NEW-VIEW that the sender sent as the primary of its view. */
    Optional<MinNewView> newView() {
        return newView.filter(begun -> followed);
    }

    /** The counter of {@link #newView}. */
    long newViewCounter() {
        return newViewCounter;
    }

    /** The last position that the sender proposed in its view. */
    Optional<SequenceNumber> proposed() {
        return Optional.ofNullable(proposed);
    }

    /** How many votes of its view are remembered. */
    int votes() {
        return votes;
    }

    /** How many votes of its view would be remembered if it began at {@code place}. */
    long votesFrom(long place) {
        return log.tailMap(place, true).entrySet().stream()
                .filter(entry -> !idle.contains(entry.getKey()))
                .flatMap(entry -> MinMessages.proposalIn(entry.getValue().message()).stream())
                .filter(proposal -> proposal.view().equals(view))
                .count();
    }

    // --- what waits

    /** Keeps a message from the store until its turn. It does not count for the limits, as perhaps nobody else has it. */
    boolean offerStored(long counter, Verified<? extends ReplicaMessage> message) {
        mostWaiting++;
        mostWaitingBytes += message.frame().length();
        return offer(counter, message);
    }

    /** Keeps a message until its turn; false if it has been handled, or is here already. */
    boolean offer(long counter, Verified<? extends ReplicaMessage> message) {
        if (counter < next || waiting.putIfAbsent(counter, message) != null) {
            return false;
        }
        waitingBytes += message.frame().length();
        // The next message always fits, however large it is. This replica's own messages may exist nowhere else.
        while (!isOwn && (waiting.size() > mostWaiting || (waitingBytes > mostWaitingBytes && waiting.size() > 1))) {
            forget(waiting.pollLastEntry());
        }
        return true;
    }

    /** Removes the first waiting message. If it came from the store, the room that it got goes with it. */
    private Map.Entry<Long, Verified<? extends ReplicaMessage>> takeFirst() {
        Map.Entry<Long, Verified<? extends ReplicaMessage>> first = waiting.pollFirstEntry();
        forget(first);
        mostWaiting = Math.min(mostWaiting, waiting.size() + WAITING);
        mostWaitingBytes = Math.min(mostWaitingBytes, waitingBytes + WAITING_BYTES);
        return first;
    }

    /** A waiting message was removed. */
    private void forget(Map.Entry<Long, Verified<? extends ReplicaMessage>> waited) {
        waitingBytes -= waited.getValue().frame().length();
    }

    /** The message with that counter, if it is held. */
    Optional<Verified<? extends ReplicaMessage>> at(long counter) {
        Verified<? extends ReplicaMessage> handled = log.get(counter);
        return Optional.ofNullable(handled != null ? handled : waiting.get(counter));
    }

    /** All messages that this replica holds. */
    List<Verified<? extends ReplicaMessage>> held() {
        List<Verified<? extends ReplicaMessage>> all = new ArrayList<>(log.values());
        all.addAll(waiting.values());
        return all;
    }

    /** The message whose turn it is, if it is here. */
    Optional<Verified<? extends ReplicaMessage>> peek() {
        Map.Entry<Long, Verified<? extends ReplicaMessage>> first = waiting.firstEntry();
        return first != null && rules.hasItsTurn(first.getKey(), next)
                ? Optional.of(first.getValue())
                : Optional.empty();
    }

    /**
     * The counter of the last message that this replica can give to others. That includes the next one, even if it waits,
     * because this replica already acts on its view.
     */
    long last() {
        return peek().isPresent() ? next : next - 1;
    }

    /** Whether messages wait for one that is missing. */
    boolean hasGap() {
        return !waiting.isEmpty() && peek().isEmpty();
    }

    // --- which messages count

    /**
     * Whether a correct replica may send this message next. Each VIEW-CHANGE leads to a higher view. A replica votes only in
     * its view, and once at a position. The primary sends one NEW-VIEW, proposes at rising positions, and follows the view's
     * beginning. The answer must not depend on where a replica joined the stream.
     *
     * @param beginning of the message's view, if it is a vote
     */
    boolean counts(ReplicaMessage message, Optional<Beginning> beginning) {
        if (message instanceof MinViewChange viewChange) {
            return rules.leaves(view, viewChange.view());
        } else if (isUseless(message)) {
            return false;
        } else if (message instanceof MinNewView begun) {
            return begun.view().equals(view) && newView.isEmpty() && proposed == null;
        }
        MinPrepare proposal = MinMessages.proposalIn(message).orElseThrow();
        long counter = message instanceof MinCommit commit ? commit.prepareUi().place() : next;
        return rules.countsIn(view, proposal.view())
                && beginning.isPresent()
                && counter > beginning.get().newView()
                && rules.mayStand(proposal, beginning.get().allows(proposal.sequenceNumber(), proposal.digest()))
                && (message instanceof MinPrepare own
                        ? rules.isInOrder(own, rises(own, beginning.get()))
                        : rules.counts(isFirst(proposal.sequenceNumber())));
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

    private boolean isSettled(ReplicaMessage message) {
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

    /** Whether there is room for the next message. If not, it waits. Messages of correct replicas always fit in the end. */
    boolean hasRoomFor(Verified<? extends ReplicaMessage> said, boolean counts, Optional<Beginning> beginning) {
        if (isOwn) {
            return true;
        } else if (!counts) {
            return room.hasRoomForBallast(said);
        }
        // The primary has no choice about what it proposes again.
        return !(said.message() instanceof MinPrepare prepare)
                || !prepare.sequenceNumber().isAfter(beginning.orElseThrow().high())
                || room.hasRoomFor(prepare);
    }

    /** Accounts for the room that a handled message takes. */
    private void weigh(long counter, Verified<? extends ReplicaMessage> said) {
        if (idle.contains(counter) || isSettled(said.message())) {
            room.addBallast(said);
        } else if (said.message() instanceof MinPrepare prepare
                && prepare.view().equals(view)
                && prepare.sequenceNumber().isAfter(demanded)) {
            room.add(prepare);
        }
    }

    /** Replaces each message by the part of it that is still needed. */
    void shrink(UnaryOperator<Verified<? extends ReplicaMessage>> needed) {
        log.replaceAll((counter, said) -> needed.apply(said));
        waiting.replaceAll((counter, said) -> needed.apply(said));
        waitingBytes = waiting.values().stream()
                .mapToLong(said -> said.frame().length())
                .sum();
        room.empty();
        log.forEach(this::weigh);
    }

    /**
     * Positions must rise, but gaps are allowed: a replica that joined in the middle could not detect them. A gap only costs
     * the primary its view.
     */
    private boolean rises(MinPrepare prepare, Beginning beginning) {
        SequenceNumber low = newView.map(MinNewView::low).orElse(beginning.low());
        return prepare.sequenceNumber().isAfter(proposed != null ? proposed : low);
    }

    /** No correct replica votes more than a window below its highest vote: its stable checkpoint is above that. */
    private boolean isFirst(SequenceNumber at) {
        return !voted.contains(at) && (voted.isEmpty() || at.plus(window).isAfter(voted.last()));
    }

    /** The next message has been judged. */
    void advance(boolean counts, Optional<Beginning> beginning) {
        Map.Entry<Long, Verified<? extends ReplicaMessage>> first = takeFirst();
        log.put(first.getKey(), first.getValue());
        next = first.getKey() + 1;

        if (counts) {
            note(first.getValue().message(), first.getKey(), beginning);
        } else {
            idle.add(first.getKey());
        }
        weigh(first.getKey(), first.getValue());
    }

    private void note(ReplicaMessage said, long counter, Optional<Beginning> beginning) {
        if (said instanceof MinViewChange viewChange) {
            goTo(viewChange.view(), true);
        } else if (said instanceof MinNewView begun) {
            newView = Optional.of(begun);
            newViewCounter = counter;
        } else {
            SequenceNumber at = MinMessages.positionOf(said).orElseThrow();
            votes++;
            if (said instanceof MinPrepare) {
                proposed = at;
                demanded = beginning.map(Beginning::high).orElse(SequenceNumber.ZERO);
            } else {
                voted.add(at);
                while (!voted.first().plus(window).isAfter(voted.last())) {
                    voted.pollFirst();
                }
            }
        }
    }

    /** The messages that count, by their counters. */
    Map<Long, ReplicaMessage> counting() {
        Map<Long, ReplicaMessage> all = new TreeMap<>();
        log.forEach((counter, said) -> {
            if (!idle.contains(counter)) {
                all.put(counter, said.message());
            }
        });
        return all;
    }

    private void goTo(View there, boolean isFollowed) {
        view = there;
        followed = isFollowed;
        newView = Optional.empty();
        proposed = null;
        voted.clear();
        votes = 0;
    }

    // --- where it begins

    /** An epoch begins. From {@code place} on, messages may still be from an earlier one. */
    void beginAt(long place) {
        start = place;
        goOnAt(place);
    }

    private void goOnAt(long place) {
        next = place;
        while (!waiting.isEmpty() && waiting.firstKey() < next) {
            takeFirst();
        }
    }

    /**
     * Forgets everything before {@code position}: it concerns nothing above {@code after}. If this replica has not handled the
     * stream up to there, it joins it in the middle.
     *
     * @param lastKnown the highest view for which the sender may have left before {@code position}
     */
    void startFrom(StreamPosition position, SequenceNumber after, View lastKnown) {
        if (position.counter() > start) {
            moveStart(position, after, lastKnown);
        }
        // This replica's own votes still show where it has to go on.
        if (!isOwn) {
            settled = after;
        }
        room.empty();
        log.forEach(this::weigh);
    }

    private void moveStart(StreamPosition position, SequenceNumber after, View lastKnown) {
        start = position.counter();
        room.shrink();
        NavigableMap<Long, Verified<? extends ReplicaMessage>> forgotten = log.headMap(start, false);
        forgotten.forEach((counter, said) -> {
            if (!idle.remove(counter)) {
                leftBeforeStart = leftBy(said).or(() -> leftBeforeStart);
                boolean isVote = MinMessages.positionOf(said.message()).isPresent();
                votes -= isVote && MinMessages.viewOf(said.message()).equals(view) ? 1 : 0;
            }
        });
        forgotten.clear();
        durableUpTo.headMap(Math.min(start, next - 1), false).clear();
        if (next < start) {
            settled = after;
            doubtful = isOwn ? View.ZERO : lastKnown;
            leftBeforeStart = position.left();
            goTo(leftBeforeStart.map(StreamPosition.Left::view).orElse(View.ZERO), false);
            goOnAt(start);
        }
    }

    /** After a restart, if this replica's own newest message lies before the start. */
    void resume(Verified<? extends ReplicaMessage> newest) {
        if (!(newest.message() instanceof MinPast)) {
            goTo(MinMessages.viewOf(newest.message()), true);
            settled = SequenceNumber.ZERO;
            note(newest.message(), newest.ui().place(), Optional.empty());
        }
    }

    /** The first message that matters to a replica that has the state at {@code stable}. */
    StreamPosition positionAfter(SequenceNumber stable) {
        Optional<StreamPosition.Left> left = leftBeforeStart;
        for (Map.Entry<Long, Verified<? extends ReplicaMessage>> entry : log.entrySet()) {
            Optional<SequenceNumber> at =
                    MinMessages.positionOf(entry.getValue().message());
            if (at.isPresent() && rules.concerns(at.get(), stable)) {
                return new StreamPosition(entry.getKey(), left);
            }
            Optional<StreamPosition.Left> leaving =
                    idle.contains(entry.getKey()) ? Optional.empty() : leftBy(entry.getValue());
            left = leaving.isPresent() ? leaving : left;
        }
        return new StreamPosition(next, left);
    }

    private static Optional<StreamPosition.Left> leftBy(Verified<? extends ReplicaMessage> said) {
        return said.message() instanceof MinViewChange viewChange
                ? Optional.of(new StreamPosition.Left(viewChange.view(), said.ui()))
                : Optional.empty();
    }
}
