package dev.quorate.core.pbft;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.driver.SteppedReplica;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.minbft.MinBftReplica;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.KnownClients;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;

/** One replica of a {@link LoopbackCluster}. */
final class LoopbackReplica extends SteppedReplica {
    private final LoopbackCluster cluster;
    private final int number;
    private final boolean predicts;
    final LoopbackService service = new LoopbackService(this::keep, this::handle);
    /** Whether every part of a state that it sends is wrong. */
    boolean corrupts;

    LoopbackReplica(LoopbackCluster cluster, ConfigAndKeys keys, int number, boolean predicts) {
        super(keys.config(), number, keys.replica(number), cluster::elapsedMillis);
        this.cluster = cluster;
        this.number = number;
        this.predicts = predicts;
    }

    @Override
    protected ReplicaCore core(ClusterConfig config, ReplicaCore usual) {
        boolean isMinBft = config.protocol() == Protocol.MINBFT;
        return new ReplicaCore(
                usual.id(),
                isMinBft ? usual.validator() : new MessageValidator(config, new PbftRules(config)),
                isMinBft
                        ? new MinBftReplica(config, usual.id(), usual.sealer(), predicts, new KnownClients.MinBft())
                        : new PbftReplica(config, usual.id(), usual.sealer(), predicts, new KnownClients.Pbft()),
                usual.service(),
                usual.sealer());
    }

    /** Whether its validator lets a message pass. */
    boolean accepts(Peer from, Verified<? extends Message> message) {
        return core().validator().validate(message.frame(), from) instanceof Validation.Accepted;
    }

    /** A message has arrived. Only its epoch may be wrong. */
    void deliver(Peer from, Verified<? extends Message> message) {
        if (receive(from, message.frame()) instanceof Validation.Rejected rejected
                && rejected.reason() != RejectionReason.WRONG_EPOCH) {
            throw new AssertionError(number + " refuses " + message + " of " + from + ": " + rejected);
        }
    }

    @Override
    protected void startOver(Event.Recovered memory) {
        cluster.entered(number);
        service.startOver();
    }

    @Override
    protected void serve(Effect.ForService work) {
        if (work instanceof Effect.Read) {
            cluster.reads().add(number);
        } else {
            service.carryOut(work);
        }
    }

    @Override
    protected void tell(Peer late, Bytes handover) {
        cluster.tell(number, late, handover);
    }

    @Override
    public void send(ReplicaId to, Verified<? extends Message> message) {
        cluster.send(number, to, corrupted(message));
    }

    @Override
    public void broadcast(Verified<? extends Message> message) {
        cluster.broadcast(number, message);
    }

    @Override
    public void sendToClient(ClientId to, long session, Verified<? extends Message> message) {
        cluster.answer(number, message.message());
    }

    @Override
    public void report(Notice notice) {
        cluster.report(notice);
    }

    private Verified<? extends Message> corrupted(Verified<? extends Message> message) {
        return corrupts && message.message() instanceof StatePart part
                ? core().sealer()
                        .seal(new StatePart(part.replica(), part.sequenceNumber(), part.part(), Steps.bytes("corrupt")))
                : message;
    }
}
