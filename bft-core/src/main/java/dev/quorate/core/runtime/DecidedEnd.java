package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Decision;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Trouble;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.ViewPatience;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.wire.Pasts;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The protocol that a replica runs for the rest of the epoch after carrying out a {@link Decision}. Its store holds the
 * epoch's final state. The replica neither votes nor executes, but only signs a CHECKPOINT for that state. A quorum of
 * these CHECKPOINTs forms an ordinary HANDOVER, which clients and other replicas follow. See docs/internals/recovery.md
 * for the correctness argument.
 */
final class DecidedEnd implements ReplicaProtocol {
    private static final TimerId TICK = new TimerId(TimerId.Kind.STATUS, View.ZERO);

    private final ClusterConfig config;
    private final ReplicaId self;
    private final Sealer sealer;
    private final DecisionCell decided;
    private final Map<ReplicaId, Signed<Checkpoint>> votes = new TreeMap<>();

    private Event.Recovered memory;
    private Bytes configuration;
    private Verified<Checkpoint> own;
    private boolean isDone;

    DecidedEnd(ClusterConfig config, ReplicaId self, Sealer sealer, DecisionCell decided) {
        this.config = config;
        this.self = self;
        this.sealer = sealer;
        this.decided = decided;
    }

    @Override
    public List<Effect> handle(Event event) {
        if (isDone) {
            return List.of();
        } else if (event instanceof Event.Recovered recovered) {
            return recover(recovered);
        } else if (event instanceof Event.Started || event instanceof Event.TimerFired) {
            return votes.size() >= quorum()
                    ? leave()
                    : List.of(
                            new Effect.Broadcast(own),
                            new Effect.StartTimer(TICK, config.limits().period(Limit.STATUS_INTERVAL)));
        } else if (event instanceof Event.Stopping) {
            return List.of(new Effect.Report(new Notice.ReadyToStop(decided.end())));
        } else if (event instanceof Event.Received received) {
            return receive(received.message());
        }
        return List.of();
    }

    private List<Effect> recover(Event.Recovered recovered) {
        if (!decided.isAmong(recovered.states())) {
            isDone = true;
            return List.of(
                    new Effect.Halt(
                            "its store lacks the state that the administrators' decision produced. Carry out the decision again, with the same files"));
        }
        memory = recovered;
        configuration = Bookkeeping.headOf(memory.states().get(decided.end()))
                .end()
                .orElseThrow()
                .configuration();
        own = sealer.seal(new Checkpoint(self, decided.end(), decided.root()).endingWith(Digest.sha256(configuration)));
        votes.put(self, own.signed());
        return List.of();
    }

    /**
     * Ignores a HANDOVER that ends the epoch differently, because this replica's signature may already be part of one
     * for the decided end.
     */
    private List<Effect> receive(Verified<? extends Message> received) {
        List<Signed<Checkpoint>> arrived = List.of();
        if (received.message() instanceof Checkpoint) {
            arrived = List.of(received.as(Checkpoint.class).signed());
        } else if (received.message() instanceof Handover handover
                && received.envelope().membershipEpoch() == config.epoch().code()) {
            arrived = handover.certificate().checkpoints();
        }
        arrived.stream()
                .filter(vote -> vote.message().sequenceNumber().equals(decided.end())
                        && vote.message().vouchesForSame(own.message()))
                .forEach(vote -> votes.putIfAbsent(vote.message().replica(), vote));
        return votes.size() >= quorum() ? leave() : List.of();
    }

    private int quorum() {
        return config.protocol().quorum(config.n());
    }

    private List<Effect> leave() {
        isDone = true;
        StableCertificate proof = new StableCertificate(List.copyOf(votes.values())).withSigners(quorum());
        ClusterConfig next = config.followedBy(configuration, decided.end(), decided.root());
        return List.of(new Effect.EndEpoch(
                sealer.seal(new Handover(self, proof, configuration)),
                new Event.Recovered(memory.states().tailMap(decided.end(), true), past(next), false, true)));
    }

    /**
     * Returns a PAST for each stored message certified by the USIG generation that this replica keeps in {@code next}.
     * Their counter values remain used, as after a start with a newer configuration.
     */
    private List<Verified<? extends Message>> past(ClusterConfig next) {
        Optional<ReplicaId> later =
                next.replicaNumbered(config.replica(self).number()).map(ReplicaInfo::id);
        List<Verified<? extends Message>> past = new ArrayList<>();
        for (Verified<? extends Message> record : memory.records()) {
            if (record.message().type().proof() == MessageType.Proof.UI
                    && record.envelope().sender() == self.value()
                    && later.isPresent()
                    && next.usig()
                            .filter(usigs -> usigs.identity(later.get()).epoch()
                                    == record.ui().epoch())
                            .isPresent()) {
                past.add(Pasts.of(
                        record.as(ReplicaMessage.class),
                        later.get(),
                        next.epoch().code()));
            }
        }
        return past;
    }

    @Override
    public ProtocolStatus status() {
        return new ProtocolStatus(
                View.ZERO,
                View.ZERO.primary(config.n()),
                decided.end(),
                decided.end(),
                config.epoch().begin(),
                0,
                false,
                0,
                0,
                0,
                0,
                ViewPatience.NONE,
                Optional.empty());
    }

    @Override
    public Optional<Trouble> trouble() {
        return Optional.of(Trouble.at(Trouble.Kind.AWAITS_QUORUM, decided.end()));
    }
}
