package dev.quorate.transport.driver;

import dev.quorate.core.driver.Inbox;
import dev.quorate.core.driver.Rounds;
import dev.quorate.core.message.Message;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.transport.channel.Connection;
import dev.quorate.transport.channel.Receiver;
import dev.quorate.transport.channel.Rejections;
import dev.quorate.transport.channel.TransportLimits.ChannelLimits;
import dev.quorate.transport.thread.WorkerPool;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What arrived over one connection, on its way through validation to the replica thread, in order.
 *
 * <p>Bounded over the whole way: a frame takes up room from its arrival until the protocol has handled it. When there
 * is none left the connection is not read any more, so that no queue further on needs a bound of its own, and a peer
 * that sends too much delays only itself.
 */
final class InboundQueue implements Receiver, Inbox.Channel {
    /** Frames validated before other connections get their turn. */
    private static final int TURN = 32;

    private final Connection connection;
    private final Rounds rounds;
    private final Inbox inbox;
    private final Rejections rejections;
    private final WorkerPool workers;
    private final ReadPass pass;
    private final ReplicaLoop loop;
    private final Runnable onClosed;
    private final Runnable onDone;
    private final Peer peer;
    private final ChannelLimits limits;

    private final Queue<Bytes> unvalidated = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unvalidatedCount = new AtomicInteger();
    /** The frames that take up room, plus one while the connection is open. */
    private final AtomicInteger frames = new AtomicInteger(1);

    private final AtomicLong bytes = new AtomicLong();
    private final Runnable turn = this::validateSome;
    private volatile boolean paused;
    private boolean hasGreetedAgain;
    /**
     * @param onClosed called once the connection has ended
     * @param onDone called once it has ended and everything that came over it has been handled; on any thread
     */
    InboundQueue(
            Connection connection,
            Rounds rounds,
            Rejections rejections,
            WorkerPool workers,
            ReadPass pass,
            ReplicaLoop loop,
            Runnable onClosed,
            Runnable onDone) {
        this.connection = connection;
        this.rounds = rounds;
        this.inbox = rounds.inbox(this);
        this.rejections = rejections;
        this.workers = workers;
        this.pass = pass;
        this.loop = loop;
        this.onClosed = onClosed;
        this.onDone = onDone;
        this.peer = connection.peer();
        this.limits = connection.limits();
    }

    @Override
    public Peer peer() {
        return peer;
    }

    @Override
    public void answer(Bytes frame) {
        connection.send(frame);
        connection.flush();
    }

    /** The peer has entered this epoch after this replica, and has missed its greeting. Once: a Byzantine replica could keep it signing. */
    @Override
    public void greeted(long epoch) {
        if (!hasGreetedAgain
                && epoch == rounds.epoch().membership().config().epoch().code()) {
            hasGreetedAgain = true;
            rounds.greeting().ifPresent(this::answer);
        }
    }

    @Override
    public void received(Bytes frame) {
        frames.incrementAndGet();
        bytes.addAndGet(frame.length());
        if (isFull()) {
            pause();
        }
        if (unvalidatedCount.get() == 0 && pass.takes(frame)) {
            if (!(loop.isLight() && inbox.defer(frame))) {
                validate(frame);
            }
            return;
        }
        unvalidated.add(frame);
        if (unvalidatedCount.getAndIncrement() == 0) {
            submit();
        }
    }

    private void submit() {
        if (peer instanceof Peer.OfReplica) {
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

    private void validate(Bytes frame) {
        if (rejections.validate(() -> inbox.receive(frame), peer) instanceof Validation.Rejected) {
            release(frame.length());
        }
    }

    /** The message gives its room back. On any thread. */
    @Override
    public void handled(Verified<? extends Message> message) {
        release(message.frame().length());
    }

    @Override
    public void dropped(Bytes frame, Optional<Validation.Rejected> reason) {
        reason.ifPresent(refusal -> rejections.rejected(refusal.reason(), peer, refusal.detail()));
        release(frame.length());
    }

    private void release(int length) {
        bytes.addAndGet(-length);
        connection.budget().release(length);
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
