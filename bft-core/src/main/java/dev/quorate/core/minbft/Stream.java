package dev.quorate.core.minbft;

import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The stream of one replica: its messages with UIs, in counter order (Veronese et al. 2013, section 4.2). Every replica
 * handles it strictly in that order, so a faulty sender cannot hide a message from some of its peers.
 *
 * <p>{@link Sender} decides which messages count. {@link Waiting} bounds those that wait, and {@link StreamCapacity}
 * the handled ones.
 */
final class Stream {
    final ReplicaId of;
    private final boolean isOwn;
    private final MinBftParts rules;
    final Sender sender;
    /** All handled messages from the start on, without a gap. */
    final NavigableMap<Long, Verified<? extends ReplicaMessage>> log = new TreeMap<>();
    /** The counters of the messages in {@link #log} that do not count. */
    private final NavigableSet<Long> idle = new TreeSet<>();

    final StreamCapacity capacity;

    /** For each message stored since the last restart, the stable checkpoint up to which the store retains it. */
    final NavigableMap<Long, SequenceNumber> durableUpTo = new TreeMap<>();

    private final Waiting waiting;
    private long start = 1;
    private long next = 1;
    private long paddingBytes;
    /** The counter of the last message on which this replica has based a view as the primary. */
    private long reliedOn;

    /** The first message of the {@link #shownView}, without its batch. */
    Optional<Verified<? extends ReplicaMessage>> ofShownView = Optional.empty();
    /** The last VIEW-CHANGE before the start. */
    private Optional<StreamPosition.Left> leftBeforeStart = Optional.empty();

    Stream(ReplicaId of, boolean isOwn, MinBftParts rules, long window, Limits limits) {
        this.of = of;
        this.isOwn = isOwn;
        this.rules = rules;
        this.sender = new Sender(rules, window);
        this.waiting = new Waiting(isOwn);
        this.capacity = new StreamCapacity(window, limits);
    }

    /** The first counter that is remembered. */
    long start() {
        return start;
    }

    /** The counter of the message that is to be handled next. */
    long next() {
        return next;
    }

    // --- waiting messages

    /** Queues a recovered message. It is exempt from the limits, because it may be the only remaining copy. */
    boolean offerStored(long counter, Verified<? extends ReplicaMessage> message) {
        waiting.addCapacityFor(message);
        return offer(counter, message);
    }

    /** Queues a message until its turn. Returns false if it is already handled or queued. */
    boolean offer(long counter, Verified<? extends ReplicaMessage> message) {
        return counter >= next && waiting.add(counter, message);
    }

    /** The message with that counter, if it is held. */
    Optional<Verified<? extends ReplicaMessage>> at(long counter) {
        Verified<? extends ReplicaMessage> handled = log.get(counter);
        return Optional.ofNullable(handled != null ? handled : waiting.at(counter));
    }

    /**
     * The messages that must survive a restart or an epoch change: all handled ones, and this replica's own waiting
     * ones, which may exist nowhere else. A peer's waiting messages can be fetched again.
     */
    List<Verified<? extends ReplicaMessage>> lasting() {
        List<Verified<? extends ReplicaMessage>> all = new ArrayList<>(log.values());
        if (isOwn) {
            all.addAll(waiting.all());
        }
        return all;
    }

    /** The next message to handle, if it has arrived. */
    Optional<Verified<? extends ReplicaMessage>> peek() {
        Map.Entry<Long, Verified<? extends ReplicaMessage>> first = waiting.first();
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

    /** The batch of a PREPARE that waits for its turn, perhaps behind a gap. */
    Optional<Batch> waitingBatch(Digest digest) {
        for (Verified<? extends ReplicaMessage> certified : waiting.all()) {
            if (certified.message() instanceof MinPrepare prepare
                    && prepare.digest().equals(digest)) {
                return prepare.batch();
            }
        }
        return Optional.empty();
    }

    /** Whether messages wait for one that is missing. */
    boolean hasGap() {
        return waiting.first() != null && peek().isEmpty();
    }

    // --- handled messages

    /** Whether the message whose turn it is {@linkplain Sender#counts counts}. */
    boolean counts(ReplicaMessage message, Optional<Beginning> beginning) {
        return sender.counts(message, next, beginning);
    }

    /** Whether there is room for the next message. If not, it waits. Messages of correct replicas always fit in the end. */
    boolean hasCapacityFor(
            Verified<? extends ReplicaMessage> certified, boolean counts, Optional<Beginning> beginning) {
        if (isOwn) {
            return true;
        } else if (!counts) {
            return capacity.hasCapacityForIgnored(certified);
        }
        // Batches that the beginning demands are exempt, because the primary has to propose them.
        return !(certified.message() instanceof MinPrepare prepare)
                || !prepare.sequenceNumber().isAfter(beginning.orElseThrow().high())
                || capacity.hasCapacityFor(prepare);
    }

    /** Charges a handled message to the stream's quotas. */
    private void weigh(long counter, Verified<? extends ReplicaMessage> certified) {
        paddingBytes += idle.contains(counter) ? StreamCapacity.weight(certified) : 0;
        if (idle.contains(counter) || sender.isSettled(certified.message())) {
            capacity.addIgnored(certified);
        } else if (certified.message() instanceof MinPrepare prepare && sender.hasChosen(prepare)) {
            capacity.add(prepare);
        }
    }

    /** Replaces each message by the part of it that is still needed. */
    void shrink(UnaryOperator<Verified<? extends ReplicaMessage>> needed) {
        log.replaceAll((counter, certified) -> needed.apply(certified));
        waiting.shrink(needed);
        weighAgain();
    }

    private void weighAgain() {
        paddingBytes = 0;
        capacity.empty();
        log.forEach(this::weigh);
    }

    /** Moves the next waiting message to the log, and updates the sender's state if the message counts. */
    void advance(boolean counts, Optional<Beginning> beginning) {
        Map.Entry<Long, Verified<? extends ReplicaMessage>> first = waiting.takeFirst();
        log.put(first.getKey(), first.getValue());
        next = first.getKey() + 1;

        if (counts) {
            sender.note(first.getValue().message(), first.getKey(), beginning);

        } else {
            idle.add(first.getKey());
        }
        weigh(first.getKey(), first.getValue());
    }

    /** Whether a message was handled, and counts. */
    boolean hasCounted(long counter) {
        return log.containsKey(counter) && !idle.contains(counter);
    }

    /**
     * Exempts the stream from the {@link Padding} limit up to the last message that counts and matches
     * {@code isNeeded}, because the other replicas must read that far.
     */
    void relyOn(Predicate<ReplicaMessage> isNeeded) {
        log.tailMap(reliedOn, false).forEach((counter, certified) -> {
            if (!idle.contains(counter) && isNeeded.test(certified.message())) {
                reliedOn = counter;
            }
        });
    }

    boolean isReliedOn(long counter) {
        return counter <= reliedOn;
    }

    /** The memory used by handled messages that do not count. */
    long paddingBytes() {
        return paddingBytes;
    }

    /** The bytes of the batches here for which the sender of another stream has not voted. */
    long bytesUnknownTo(Stream other) {
        NavigableMap<Long, Verified<? extends ReplicaMessage>> unknown = new TreeMap<>(log);
        for (Verified<? extends ReplicaMessage> certified : other.log.values()) {
            if (certified.message() instanceof MinCommit vote
                    && vote.prepare().replica().equals(of)) {
                unknown.remove(vote.prepareUi().place());
            }
        }
        return batchBytes(unknown);
    }

    long batchBytes() {
        return batchBytes(log);
    }

    private static long batchBytes(Map<Long, Verified<? extends ReplicaMessage>> messages) {
        return messages.values().stream()
                .mapToLong(certified -> certified.envelope().body().length())
                .sum();
    }

    /** The highest view of any message whose turn has come, even if it waits or does not count. */
    View shownView() {
        return ofShownView
                .map(certified -> MinMessages.viewOf(certified.message()))
                .orElse(View.ZERO);
    }

    /** The votes that count, for positions above {@code low}. */
    List<Vote> votesAfter(SequenceNumber low) {
        List<Vote> votes = new ArrayList<>();
        log.forEach((counter, certified) -> Vote.in(certified.message(), counter)
                .filter(vote -> !idle.contains(counter)
                        && vote.prepare().sequenceNumber().isAfter(low))
                .ifPresent(votes::add));
        return votes;
    }

    // --- the start

    /** Sets the start for a new epoch. Messages from {@code place} on may still belong to an earlier epoch. */
    void beginAt(long place) {
        start = place;
        goOnAt(place);
    }

    private void goOnAt(long place) {
        next = place;
        waiting.dropBefore(place);
    }

    /**
     * Discards the messages before {@code position}, none of which concerns a position above {@code after}. If this
     * replica has not handled the stream up to there, it joins it in the middle.
     *
     * @param lastKnown the highest view that the sender may have moved to before {@code position}
     */
    void startFrom(StreamPosition position, SequenceNumber after, View lastKnown) {
        if (position.counter() > start) {
            moveStart(position, after, lastKnown);
        }
        // This replica's own votes stay unsettled, because they show where it must resume.
        if (!isOwn) {
            sender.settle(after);
        }
        weighAgain();
    }

    private void moveStart(StreamPosition position, SequenceNumber after, View lastKnown) {
        start = position.counter();
        capacity.shrink();
        NavigableMap<Long, Verified<? extends ReplicaMessage>> forgotten = log.headMap(start, false);
        forgotten.forEach((counter, certified) -> {
            if (!idle.remove(counter)) {
                leftBeforeStart = leftBy(certified).or(() -> leftBeforeStart);
            }
        });
        forgotten.clear();
        durableUpTo.headMap(Math.min(start, next - 1), false).clear();
        if (next < start) {
            leftBeforeStart = position.left();
            sender.settle(after);
            sender.joinIn(
                    leftBeforeStart.map(StreamPosition.Left::view).orElse(View.ZERO), isOwn ? View.ZERO : lastKnown);
            goOnAt(start);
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

    private static Optional<StreamPosition.Left> leftBy(Verified<? extends ReplicaMessage> certified) {
        return certified.message() instanceof MinViewChange viewChange
                ? Optional.of(new StreamPosition.Left(viewChange.view(), certified.ui()))
                : Optional.empty();
    }
}
