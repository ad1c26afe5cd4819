package dev.quorate.simulator.check.local;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Quorums;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** A client accepts a result only with enough matching replies of its epoch, and leaves that epoch only by a sound HANDOVER. */
final class ClientInvariants {
    private record Session(ClientId client, long session) {}

    private record Call(Session session, long ticket) {}

    /** @param stamp empty for a request that is ordered */
    private record Outcome(RequestId request, Optional<SequenceNumber> stamp, Digest result) {}

    private final Facts facts;
    private final BiConsumer<Invariant, String> breaches;
    /** The replies that each session has received in its present epoch. */
    private final Map<Session, Tally<Outcome>> replies = new HashMap<>();

    /** The open local reads, which need no quorum. Looked up only. */
    private final Set<Call> local = new HashSet<>();

    /** The reconfigurations, which a client submits at every level. Looked up only. */
    private final Set<Call> changes = new HashSet<>();

    /** The operations of fast reads, which need no deadline. Looked up only. */
    private final Set<Bytes> fastReads = new HashSet<>();

    ClientInvariants(Facts facts, BiConsumer<Invariant, String> breaches) {
        this.facts = facts;
        this.breaches = breaches;
    }

    void handled(Observation.ClientHandled step) {
        Session session = new Session(step.client(), step.session());
        Optional<Outcome> answered = Optional.empty();
        if (step.event() instanceof ClientEvent.EpochBegan) {
            replies.remove(session);
        } else if (step.event() instanceof ClientEvent.Read read) {
            noteIfFastRead(read, step.config());
        } else if (step.event() instanceof ClientEvent.InvokeAll(var several)) {
            several.forEach(call -> noteIfFastRead(call, step.config()));
        } else if (step.event() instanceof ClientEvent.ReplyReceived received) {
            Reply reply = received.reply().message();
            answered = Optional.of(new Outcome(
                    reply.request(), Optional.empty(), reply.answer().digest()));
            count(step, answered.get(), received.reply());
        } else if (step.event() instanceof ClientEvent.Invoke invoke && invoke.kind() == Request.Kind.CHANGE) {
            changes.add(new Call(session, invoke.ticket()));
        } else if (step.event() instanceof ClientEvent.ReadLocally read) {
            local.add(new Call(session, read.ticket()));
        } else if (step.event() instanceof ClientEvent.ReadReplyReceived received) {
            ReadReply reply = received.reply().message();
            answered = Optional.of(new Outcome(
                    reply.read(), Optional.of(reply.stamp()), reply.answer().digest()));
            count(step, answered.get(), received.reply());
        } else if (step.event() instanceof ClientEvent.WatchReplyReceived received) {
            WatchReply reply = received.reply().message();
            Bytes reason = reply.content() instanceof WatchReply.Refusal refusal ? refusal.reason() : Bytes.EMPTY;
            answered = Optional.of(new Outcome(
                    reply.watch(),
                    Optional.empty(),
                    Answer.whole(Result.refused(reason)).digest()));
            if (reply.content() instanceof WatchReply.Refusal) {
                count(step, answered.get(), received.reply());
            }
        }
        for (ClientEffect effect : step.effects()) {
            if (effect instanceof ClientEffect.Send send) {
                sends(step.config(), send.message().message());
            } else if (effect instanceof ClientEffect.SendToAll send) {
                sends(step.config(), send.message().message());
            } else if (effect instanceof ClientEffect.Complete complete
                    && !local.remove(new Call(session, complete.ticket()))
                    && !isRefusedUntilRaised(step, new Call(session, complete.ticket()), complete.result())) {
                completes(step, answered, complete.result());
            } else if (effect instanceof ClientEffect.Receipted done) {
                Result stated = new Result(Result.Outcome.STATED, done.receipt().statement());
                completes(
                        step,
                        Optional.of(new Outcome(
                                done.request(),
                                Optional.empty(),
                                Answer.whole(stated).digest())),
                        stated);
            }
        }
    }

    /** The client's configuration alone justifies this result. */
    private boolean isRefusedUntilRaised(Observation.ClientHandled step, Call call, Result result) {
        return !changes.contains(call) && result.advisesRaise(step.config().versions());
    }

    private void noteIfFastRead(ClientEvent.Submission call, ClusterConfig config) {
        if (call instanceof ClientEvent.Read read && config.fastReads()) {
            fastReads.add(read.operation());
        }
    }

    private void sends(ClusterConfig config, Message message) {
        if (message instanceof Request request
                && !request.id().isQuestion()
                && (request.deadline() != 0 || !fastReads.contains(request.operation()))) {
            facts.sent(request.id(), Request.lifetimeMillis(config.limits()));
        }
    }

    private void count(Observation.ClientHandled step, Outcome outcome, Verified<? extends ReplicaMessage> reply) {
        if (outcome.request().client().equals(step.client())
                && RequestId.sessionName(outcome.request().session()) == RequestId.sessionName(step.session())
                && reply.envelope().membershipEpoch() == step.config().epoch().code()) {
            repliesTo(step).add(outcome, reply.message().replica());
        }
    }

    private Tally<Outcome> repliesTo(Observation.ClientHandled step) {
        return replies.computeIfAbsent(new Session(step.client(), step.session()), any -> new Tally<>());
    }

    /** @param answered what the reply said that led to this */
    private void completes(Observation.ClientHandled step, Optional<Outcome> answered, Result result) {
        Quorums quorums = Quorums.of(step.config());
        boolean isWatch = step.event() instanceof ClientEvent.WatchReplyReceived;
        int forRequests = isWatch ? quorums.weak() : quorums.q();
        int needed = answered.flatMap(Outcome::stamp).isPresent() ? quorums.read() : forRequests;
        int matching = answered.map(last -> new Outcome(
                        last.request(), last.stamp(), Answer.whole(result).digest()))
                .map(repliesTo(step)::count)
                .orElse(0);
        if (matching < needed) {
            breaches.accept(
                    Invariant.REPLY_QUORUM,
                    step.client() + " accepts " + result + " with " + matching + " matching replies, and needs "
                            + needed);
        }
    }

    void followed(Observation.ClientFollowed step) {
        Verified<Handover> handover = step.handover();
        new Certificates(step.config())
                .flaw(handover.message())
                .ifPresent(flaw ->
                        breaches.accept(Invariant.EPOCHS, step.client() + " follows a " + handover + ", but " + flaw));
        facts.forgedIn(
                        Statement.allIn(handover),
                        handover.envelope().membershipEpoch(),
                        Facts.machinesOf(step.config()))
                .ifPresent(forged -> breaches.accept(
                        Invariant.NO_FORGERY, step.client() + " follows a " + handover + " with the forged " + forged));
    }
}
