package dev.quorate.core.driver;

import dev.quorate.core.Limit;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.message.AnswerPart;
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
import dev.quorate.crypto.SignerException;
import dev.quorate.crypto.custody.ExternalSigner;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Runs one client session on a {@link ClientHost}, across all epochs. Confined to one thread. If a method throws, the
 * session is in an unknown state, and the host must {@link #close} it.
 */
public final class ClientDriver {
    private static final ClientTimer EPOCH_TIMER = new ClientTimer(ClientTimer.Kind.EPOCH, 0);
    private static final Duration EPOCH_POLL = Duration.ofMillis(100);
    private static final Duration LAST_SIGNATURES = Duration.ofSeconds(1);

    private final ClientHost host;
    private final AwaitedChanges changes;
    private final TimerQueue<ClientTimer> timers = new TimerQueue<>();
    private ClientCore core;
    /** When the host will fire the timers; empty if it was not asked to. */
    private OptionalLong wakeNanos = OptionalLong.empty();

    private boolean isClosed;
    private volatile Optional<ExternalSigner> signer;
    private volatile boolean isSignerAbandoned;

    /** When the wait for an abandoned signer ends. */
    private OptionalLong signerDeadline = OptionalLong.empty();

    public ClientDriver(ClientCore core, ClientHost host) {
        this.core = core;
        this.host = host;
        this.changes = new AwaitedChanges(host::deliver);
        awaitSigner();
    }

    private void awaitSigner() {
        signer = core.sealer().externalSigner();
        signer.ifPresent(external -> external.retryWhile(this::awaitsSigner));
    }

    private boolean awaitsSigner() {
        if (isSignerAbandoned && signerDeadline.isEmpty()) {
            signerDeadline = OptionalLong.of(host.nanoTime() + LAST_SIGNATURES.toNanos());
        }
        return signerDeadline.stream().allMatch(deadline -> host.nanoTime() - deadline < 0);
    }

    /** Returns why the client's external key cannot sign. The driver blocks meanwhile, so this may be called from any thread. */
    public Optional<SignerException> signerFailure() {
        return signer.flatMap(ExternalSigner::failure);
    }

    /**
     * Makes a method that waits for an external signer throw a {@link SignerException} after one more second, in which a
     * slow signer can sign the session's last requests. May be called from any thread.
     */
    public void abandonSigner() {
        isSignerAbandoned = true;
    }

    /** Returns the client's components for its current epoch. */
    public ClientCore core() {
        return core;
    }

    public void connected(ReplicaId replica) {
        handle(new ClientEvent.Connected(replica));
    }

    public void disconnected(ReplicaId replica) {
        handle(new ClientEvent.Disconnected(replica));
    }

    /**
     * Validates a frame from a replica. Pass an accepted message to {@link #take}; it may be shared by all sessions of
     * this client.
     */
    public Validation validate(Bytes frame, Peer from) {
        Validation validation = core.validator().validate(frame, from);
        return validation instanceof Validation.Accepted accepted
                        && !accepted.message().message().type().isForClients()
                ? new Validation.Rejected(RejectionReason.NOT_PERMITTED, "a message that is not for clients")
                : validation;
    }

    /** Handles a validated message. */
    public void take(Verified<? extends Message> message) {
        switch (message.message().type()) {
            case REPLY -> handle(new ClientEvent.ReplyReceived(message.as(Reply.class)));
            case READ_REPLY -> handle(new ClientEvent.ReadReplyReceived(message.as(ReadReply.class)));
            case PROOF_REPLY -> handle(new ClientEvent.ProofReplyReceived(message.as(ProofReply.class)));
            case WATCH_REPLY -> handle(new ClientEvent.WatchReplyReceived(message.as(WatchReply.class)));
            case ANSWER_PART -> handle(new ClientEvent.PartReceived(message.as(AnswerPart.class)));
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
        awaitSigner();
        handle(new ClientEvent.EpochBegan(next.config(), core.sealer()));
        // Otherwise requests would wait for a replica that is down.
        next.config().replicas().forEach(replica -> disconnected(replica.id()));
        host.connect();
    }

    /** Requests a reconfiguration. It completes like an invocation, but succeeds only once it is in effect. */
    public void change(long ticket, SignedChange change) {
        Duration timeout = core.protocol().config().limits().period(Limit.CLIENT_TIMEOUT);
        changes.add(ticket, change, host.nanoTime() + timeout.toNanos());
        handle(new ClientEvent.Invoke(ticket, change.encode(), Request.Kind.CHANGE));
        pollEpoch();
        planWake();
    }

    /** Polls all replicas while a reconfiguration is pending, because their unsolicited HANDOVERs may be lost. */
    private void pollEpoch() {
        changes.expire(host.nanoTime());
        if (!isClosed && !changes.isEmpty()) {
            host.sendToAll(epochProbe());
            timers.start(EPOCH_TIMER, host.nanoTime() + EPOCH_POLL.toNanos());
        }
    }

    /** Returns a message with no side effects, which a replica in a later epoch answers with this epoch's HANDOVER. */
    public Verified<Inspect> epochProbe() {
        return core.sealer().seal(new Inspect(core.id(), 0));
    }

    /** Fires the timers that are due. The host calls this at the time passed to {@link ClientHost#wakeAt}. */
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

    /** Passes an event, such as an invocation, to the protocol and applies its effects. */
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
        } else if (effect instanceof ClientEffect.Downloaded answer) {
            takeDownloaded(answer);
        } else if (!changes.take(effect, core.protocol().config())) {
            host.deliver(effect);
        }
    }

    private void takeDownloaded(ClientEffect.Downloaded answer) {
        if (validate(answer.frame(), new Peer.OfReplica(answer.replica())) instanceof Validation.Accepted accepted
                && accepted.message().message().type().isAnswer()) {
            take(accepted.message());
        } else {
            host.deliver(new ClientEffect.Contradicted(answer.replica()));
        }
    }

    /** Schedules a wake-up, but never postpones one, because most timers are stopped long before they are due. */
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

    /** Closes the driver, so that the protocol receives no further events. */
    public void close() {
        isClosed = true;
    }
}
