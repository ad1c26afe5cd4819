package dev.quorate.core.driver;

import dev.quorate.core.Limit;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Inspect;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Runs one session of a client on a {@link ClientHost}, through all epochs. For one thread. If a method throws, the session is in an
 * unknown state, and the host has to {@link #close} it.
 */
public final class ClientDriver {
    private static final ClientTimer EPOCH_TIMER = new ClientTimer(ClientTimer.Kind.EPOCH, 0);
    private static final Duration EPOCH_POLL = Duration.ofMillis(100);

    private final ClientHost host;
    private final AwaitedChanges changes;
    private final TimerQueue<ClientTimer> timers = new TimerQueue<>();
    private ClientCore core;
    /** When the host will fire the timers; empty if it was not asked to. */
    private OptionalLong wakeNanos = OptionalLong.empty();

    private boolean isClosed;

    public ClientDriver(ClientCore core, ClientHost host) {
        this.core = core;
        this.host = host;
        this.changes = new AwaitedChanges(host::deliver);
    }

    /** Its parts in the epoch that it is in. */
    public ClientCore core() {
        return core;
    }

    public void connected(ReplicaId replica) {
        handle(new ClientEvent.Connected(replica));
    }

    public void disconnected(ReplicaId replica) {
        handle(new ClientEvent.Disconnected(replica));
    }

    /** Validates a frame of a replica. What is accepted goes to {@link #take}; it may serve all sessions of this client. */
    public Validation validate(Bytes frame, Peer from) {
        Validation validation = core.validator().validate(frame, from);
        return validation instanceof Validation.Accepted accepted
                        && !accepted.message().message().type().isForClients()
                ? new Validation.Rejected(RejectionReason.NOT_PERMITTED, "a message that is not for clients")
                : validation;
    }

    /** A valid message has arrived. */
    public void take(Verified<? extends Message> message) {
        switch (message.message().type()) {
            case REPLY -> handle(new ClientEvent.ReplyReceived(message.as(Reply.class)));
            case READ_REPLY -> handle(new ClientEvent.ReadReplyReceived(message.as(ReadReply.class)));
            case PROOF_REPLY -> handle(new ClientEvent.ProofReplyReceived(message.as(ProofReply.class)));
            case WATCH_REPLY -> handle(new ClientEvent.WatchReplyReceived(message.as(WatchReply.class)));
            case HANDOVER -> follow(message.as(Handover.class));
            default -> host.answered(message);
        }
    }

    private void follow(Verified<Handover> handover) {
        Optional<ClientHost.Next> next = host.leave(handover);
        changes.onHandover(core.protocol().config(), handover.message());
        if (next.isPresent()) {
            enter(next.get());
        } else {
            close();
            host.removed();
        }
    }

    private void enter(ClientHost.Next next) {
        core = new ClientCore(
                core.id(), next.core().validator(), core.protocol(), next.core().sealer());
        handle(new ClientEvent.EpochBegan(next.config(), core.sealer()));
        // Otherwise requests would wait for a replica that is down.
        next.config().replicas().forEach(replica -> disconnected(replica.id()));
        host.connect();
    }

    /** Asks for a reconfiguration. It ends like an invocation, but succeeds only when the change is in effect. */
    public void change(long ticket, SignedChange change) {
        Duration timeout = core.protocol().config().limits().period(Limit.CLIENT_TIMEOUT);
        changes.add(ticket, change, host.nanoTime() + timeout.toNanos());
        handle(new ClientEvent.Invoke(ticket, change.encode(), Request.Kind.CHANGE));
        pollEpoch();
        planWake();
    }

    /** Asks all replicas while a change is awaited, because the HANDOVERs that they send unasked may get lost. */
    private void pollEpoch() {
        changes.expire(host.nanoTime());
        if (!isClosed && !changes.isEmpty()) {
            host.sendToAll(epochProbe());
            timers.start(EPOCH_TIMER, host.nanoTime() + EPOCH_POLL.toNanos());
        }
    }

    /** A message without effect. A replica in a later epoch answers it with this epoch's HANDOVER. */
    public Verified<Inspect> epochProbe() {
        return core.sealer().seal(new Inspect(core.id(), 0));
    }

    /** The time of {@link ClientHost#wakeAt} has come. */
    public void fireTimers() {
        wakeNanos = OptionalLong.empty();
        long now = host.nanoTime();
        for (Optional<ClientTimer> due = timers.pollDue(now); due.isPresent(); due = timers.pollDue(now)) {
            if (due.get().equals(EPOCH_TIMER)) {
                pollEpoch();
            } else {
                handle(new ClientEvent.TimerFired(due.get()));
            }
        }
        planWake();
    }

    /** Has the protocol handle an event, such as an invocation, and carries out its effects. */
    public void handle(ClientEvent event) {
        if (!isClosed) {
            List<ClientEffect> effects = core.protocol().handle(event, host.nanoTime());
            host.handled(event, effects);
            effects.forEach(this::carryOut);
            planWake();
        }
    }

    private void carryOut(ClientEffect effect) {
        if (effect instanceof ClientEffect.Send send) {
            host.send(send.to(), send.message());
        } else if (effect instanceof ClientEffect.SendToAll send) {
            host.sendToAll(send.message());
        } else if (effect instanceof ClientEffect.StartTimer start) {
            timers.start(start.timer(), host.nanoTime() + start.delay().toNanos());
        } else if (effect instanceof ClientEffect.StopTimer stop) {
            timers.stop(stop.timer());
        } else if (!changes.take(effect, core.protocol().config())) {
            host.deliver(effect);
        }
    }

    /** Only an earlier time is asked for: most timers are stopped long before they are due. */
    private void planWake() {
        if (!isClosed && !timers.isEmpty()) {
            long now = host.nanoTime();
            long due = now + timers.nanosToNext(now, Long.MAX_VALUE);
            if (wakeNanos.isEmpty() || due - wakeNanos.getAsLong() < 0) {
                wakeNanos = OptionalLong.of(due);
                host.wakeAt(due);
            }
        }
    }

    /** The protocol gets no further event. */
    public void close() {
        isClosed = true;
    }
}
