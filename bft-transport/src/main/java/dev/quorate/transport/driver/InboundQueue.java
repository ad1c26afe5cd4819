package dev.quorate.transport.driver;

import dev.quorate.core.Epoch;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.Inspect;
import dev.quorate.core.message.Inspection;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.runtime.Handovers;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.transport.channel.Connection;
import dev.quorate.transport.channel.Receiver;
import dev.quorate.transport.channel.Rejections;
import dev.quorate.transport.channel.TransportLimits.ChannelLimits;
import dev.quorate.transport.thread.WorkerPool;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What arrived over one connection, on its way through validation to the replica thread, in order.
 *
 * <p>Bounded over the whole way: a frame takes up room from its arrival until the protocol has handled it. When there
 * is none left the connection is not read any more, so that no queue further on needs a bound of its own, and a peer
 * that sends too much delays only itself.
 */
final class InboundQueue implements Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(InboundQueue.class);
    /** Frames validated before other connections get their turn. */
    private static final int TURN = 32;

    private static final long TELL_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Connection connection;
    private final MessageValidator validator;
    private final Handovers handovers;
    private final Rejections rejections;
    private final WorkerPool workers;
    private final ReadPass pass;
    private final ReplicaLoop loop;
    private final Runnable onClosed;
    private final Runnable onDone;
    private final boolean fromReplica;
    private final ChannelLimits limits;

    private final Queue<Bytes> unvalidated = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unvalidatedCount = new AtomicInteger();
    /** The frames that take up room, plus one while the connection is open. */
    private final AtomicInteger frames = new AtomicInteger(1);

    private final AtomicLong bytes = new AtomicLong();
    private final Runnable turn = this::validateSome;
    private volatile boolean paused;
    /** When the peer was told last that an epoch has ended, and which; 0 for never. By one thread at a time. */
    private volatile long toldNanos;

    private volatile long toldEpoch;

    /**
     * @param onClosed called once the connection has ended
     * @param onDone called once it has ended and everything that came over it has been handled; on any thread
     */
    InboundQueue(
            Connection connection,
            MessageValidator validator,
            Handovers handovers,
            Rejections rejections,
            WorkerPool workers,
            ReadPass pass,
            ReplicaLoop loop,
            Runnable onClosed,
            Runnable onDone) {
        this.connection = connection;
        this.validator = validator;
        this.handovers = handovers;
        this.rejections = rejections;
        this.workers = workers;
        this.pass = pass;
        this.loop = loop;
        this.onClosed = onClosed;
        this.onDone = onDone;
        this.fromReplica = connection.peer() instanceof Peer.OfReplica;
        this.limits = connection.limits();
    }

    /** The connection over which answers go back. */
    Connection connection() {
        return connection;
    }

    @Override
    public void received(Bytes frame) {
        frames.incrementAndGet();
        bytes.addAndGet(frame.length());
        if (isFull()) {
            pause();
        }
        if (unvalidatedCount.get() == 0 && pass.takes(frame)) {
            validate(frame);
            return;
        }
        unvalidated.add(frame);
        if (unvalidatedCount.getAndIncrement() == 0) {
            submit();
        }
    }

    private void submit() {
        if (fromReplica) {
            workers.executeUrgent(turn);
        } else {
            workers.execute(turn);
        }
    }

    /** Validates on a worker: on one at a time, since it is submitted again only when it is done. */
    private void validateSome() {
        int count = Math.min(TURN, unvalidatedCount.get());
        for (int i = 0; i < count; i++) {
            validate(unvalidated.remove());
            loop.wake();
        }
        if (unvalidatedCount.addAndGet(-count) > 0) {
            submit();
        }
    }

    /**
     * Tells a peer that is still in an earlier epoch how it ended, at a limited rate. A peer that has been away for
     * long follows from epoch to epoch, and is told of each at once.
     */
    private void answerIfLate(Validation.Rejected rejected, Bytes frame) {
        if (rejected.reason() != RejectionReason.WRONG_EPOCH) {
            return;
        }
        handovers.endOf(frame).ifPresent(ended -> {
            long now = System.nanoTime();
            if (toldNanos == 0 || now - toldNanos > TELL_AGAIN_NANOS || Epoch.isBefore(toldEpoch, ended.epoch())) {
                toldNanos = now;
                toldEpoch = ended.epoch();
                connection.send(ended.frame());
                connection.flush();
            }
        });
    }

    private void validate(Bytes frame) {
        Validation validation;
        try {
            validation = validator.validate(frame, connection.peer());
        } catch (Throwable e) {
            // Errors too: whatever a peer managed to provoke, the queue and its thread go on.
            rejections.log(
                    LOG.atError().setCause(e),
                    connection.peer(),
                    "drops a message of {}, whose validation failed unexpectedly",
                    connection);
            validation = new Validation.Rejected(RejectionReason.MALFORMED, "validation failed");
        }
        if (validation instanceof Validation.Accepted accepted
                && isForReplicas(accepted.message().message())) {
            loop.add(new Work.Received(accepted.message(), this), fromReplica);
            return;
        }
        if (validation instanceof Validation.Rejected rejected) {
            answerIfLate(rejected, frame);
            rejections.rejected(rejected.reason(), connection.peer(), rejected.detail());
        } else {
            rejections.rejected(RejectionReason.NOT_PERMITTED, connection.peer(), "a message that is not for replicas");
        }
        release(frame.length());
    }

    private boolean isForReplicas(Message message) {
        return !(message instanceof Reply
                || message instanceof ProofReply
                || message instanceof BackupPart
                || message instanceof WatchReply
                || message instanceof Inspection
                || (message instanceof Inspect && fromReplica));
    }

    /** A message has been handled, and gives its room back. On any thread. */
    void handled(Verified<? extends Message> message) {
        release(message.frame().length());
    }

    private void release(int length) {
        bytes.addAndGet(-length);
        connection.room().giveBack(length);
        leave();
        if (paused && hasRoom()) {
            connection.eventLoop().execute(this::resume);
        }
    }

    private void leave() {
        if (frames.decrementAndGet() == 0) {
            onDone.run();
        }
    }

    private boolean isFull() {
        return frames.get() > limits.incomingFrames() || bytes.get() >= limits.incomingBytes();
    }

    /** Well below full, so that the connection is not paused again at once. */
    private boolean hasRoom() {
        return frames.get() <= limits.incomingFrames() / 2 + 1 && bytes.get() <= limits.incomingBytes() / 2;
    }

    private void pause() {
        if (!paused) {
            paused = true;
            connection.setReading(false);
            // Frames handled before this thread set "paused" did not resume reading.
            resume();
        }
    }

    private void resume() {
        if (paused && hasRoom()) {
            paused = false;
            connection.setReading(true);
        }
    }

    @Override
    public void closed() {
        onClosed.run();
        leave();
    }
}
