package dev.quorate.core.driver;

import dev.quorate.core.Epoch;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.runtime.Handovers;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Receives the frames of one channel during one epoch. May be used by any thread, but by only one at a time. */
public final class Inbox {
    private static final long SHORTEST_PAUSE_MILLIS = 100;
    /** The combined rate at which all replicas resend a HANDOVER to one member: a fifth of 1 Mbit/s. */
    private static final long REPEATED_BYTES_PER_MILLI = 25;
    /** The maximum number of a peer's signatures that may await verification on the round thread. */
    private static final int MOST_DEFERRED = 8;

    /** An authenticated channel to a replica or a client. */
    public interface Channel {
        /** Returns the remote member, identified by its id in this epoch. */
        Peer peer();

        /** Sends a frame back immediately. Called on the inbox's thread or the round thread. */
        void answer(Bytes frame);

        /** Called after the protocol has handled a message from this channel. */
        default void handled(Verified<? extends Message> message) {}

        /**
         * Called when a round drops a {@linkplain Inbox#defer deferred} frame. The reason is empty if the frame was
         * merely not needed.
         */
        default void dropped(Bytes frame, Optional<Validation.Rejected> reason) {}
    }

    private final Rounds rounds;
    private final Host host;
    private final Channel channel;

    /** The handover last sent to the peer, and when it was sent; null if there was none. */
    private volatile Handovers.Ended told;

    private volatile long toldNanos;
    private final AtomicInteger deferred = new AtomicInteger();
    private volatile boolean hasForged;

    Inbox(Rounds rounds, Host host, Channel channel) {
        this.rounds = rounds;
        this.host = host;
        this.channel = channel;
    }

    /**
     * Validates a frame and queues its message. Does not {@linkplain Host#wake wake} the host, since the host is the
     * caller.
     */
    public Validation receive(Bytes frame) {
        Validation validation = screen(frame, validator().validate(frame, channel.peer()));
        if (validation instanceof Validation.Accepted accepted) {
            add(accepted.message());
        }
        return validation;
    }

    /**
     * Queues a peer's own PREPARE unverified; the round verifies it only if the vote is needed. A host tries this
     * method first if the calling thread will also run the round.
     *
     * @return false if the frame must be {@linkplain #receive received} instead
     */
    public boolean defer(Bytes frame) {
        if (hasForged || deferred.get() == MOST_DEFERRED) {
            return false;
        }
        Optional<Prepare> claimed = validator().claimedPrepare(frame, channel.peer());
        if (claimed.isPresent()) {
            deferred.incrementAndGet();
            rounds.add(new Work.Unverified(claimed.get(), frame, this), true);
        }
        return claimed.isPresent();
    }

    /**
     * Processes a deferred frame, and returns its message if it is needed and valid. Must be called on the round
     * thread.
     */
    Optional<Work.Received> settle(Bytes frame, boolean isSurplus) {
        deferred.decrementAndGet();
        if (isSurplus) {
            channel.dropped(frame, Optional.empty());
            return Optional.empty();
        }
        Validation validation = validateInRound(frame);
        if (validation instanceof Validation.Accepted accepted) {
            return Optional.of(new Work.Received(accepted.message(), channel));
        }
        hasForged = true;
        channel.dropped(frame, Optional.of((Validation.Rejected) validation));
        return Optional.empty();
    }

    /**
     * Turns exceptions into rejections, because a peer must not be able to stop the replica by making a round throw.
     */
    private Validation validateInRound(Bytes frame) {
        try {
            return validator().validate(frame, channel.peer());
        } catch (RuntimeException e) {
            return new Validation.Rejected(
                    RejectionReason.MALFORMED,
                    "validation failed with " + e.getClass().getName());
        }
    }

    private MessageValidator validator() {
        return rounds.epoch().core().validator();
    }

    /**
     * Rejects messages meant for clients, and answers a peer that is in an earlier epoch. This is the second step of
     * {@link #receive}.
     */
    public Validation screen(Bytes frame, Validation validation) {
        if (validation instanceof Validation.Accepted accepted
                && !accepted.message().message().type().isForReplicas()) {
            return new Validation.Rejected(RejectionReason.NOT_PERMITTED, "a message that is not for replicas");
        }
        if (validation instanceof Validation.Rejected rejected && rejected.reason() == RejectionReason.WRONG_EPOCH) {
            rounds.epoch().membership().handovers().endOf(frame).ifPresent(this::tell);
        }
        return validation;
    }

    /** Queues a validated message. This is the last step of {@link #receive}. */
    public void add(Verified<? extends Message> message) {
        rounds.receive(new Work.Received(message, channel));
    }

    /**
     * Sends a HANDOVER at a limited rate. One for a later epoch is sent immediately, so that a long-absent peer can
     * catch up epoch by epoch.
     */
    private void tell(Handovers.Ended ended) {
        long now = host.nanoTime();
        if (told == null || now - toldNanos >= pauseNanos(told) || Epoch.isBefore(told.epoch(), ended.epoch())) {
            told = ended;
            toldNanos = now;
            channel.answer(ended.frame());
        }
    }

    /**
     * Returns the delay before resending a HANDOVER. Loss is rare, but probes cannot detect it across epochs. Copies
     * that saturated the peer's link would keep it behind, and so trigger more copies.
     */
    private long pauseNanos(Handovers.Ended ended) {
        long bytes = (long) ended.frame().length()
                * rounds.epoch().membership().config().n();
        return TimeUnit.MILLISECONDS.toNanos(Math.max(SHORTEST_PAUSE_MILLIS, bytes / REPEATED_BYTES_PER_MILLI));
    }
}
