package dev.quorate.simulator.check.local;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Invariant;
import java.util.List;
import java.util.Optional;

/**
 * Whatever a replica accepts or makes is sound and genuine (A3): its certificates prove what they claim, and it attributes
 * nothing to a correct replica or client that this has not sent. Every other step rests on that.
 */
final class EvidenceInvariants extends LocalInvariant {
    /** In what is signed, the epoch follows the domain tag, the cluster's id, the type and the sender. */
    private static final int EPOCH_OFFSET =
            "quorate-v1\0".length() + ClusterConfig.CLUSTER_ID_BYTES + 2 * Integer.BYTES;

    private Certificates certificates;

    @Override
    void began(Event.Recovered memory) {
        certificates = new Certificates(run.config);
    }

    @Override
    void receives(Verified<? extends Message> received, List<Statement> statements) {
        if (!run.epoch.isNew(received)) {
            return;
        }
        Message message = received.message();
        if (!isOfThisEpoch(received)) {
            run.breaks(Invariant.SOUND_EVIDENCE, "accepts " + message + " of another cluster, epoch or protocol");
        }
        requireSound("accepts ", message);
        run.facts
                .forgedIn(statements, received.envelope().membershipEpoch(), run.machines)
                .ifPresent(forged -> forgery(forged, message));
        if (message instanceof Request request && run.facts.isForged(request)) {
            forgery(request, message);
        }
        Statement.batchIn(message).ifPresent(batch -> receives(batch, message));
    }

    private void receives(Batch batch, Message in) {
        certificates
                .flawOfBatch(batch)
                .ifPresent(flaw -> run.breaks(Invariant.SOUND_BATCHES, "accepts " + in + ", but " + flaw));
        // A batch that is not taken for authentic gets no vote. It is kept in case a quorum votes for it.
        for (Request request : batch.requests()) {
            if (batch.authentic() && run.facts.isForged(request)) {
                forgery(request, in);
            }
        }
    }

    private void forgery(Object forged, Message in) {
        run.breaks(
                Invariant.NO_FORGERY,
                "accepts a " + in.type() + " with " + forged + ", which its correct sender has never sent");
    }

    private boolean isOfThisEpoch(Verified<? extends Message> received) {
        Epoch epoch = run.config.epoch();
        long code = received.envelope().membershipEpoch();
        Message message = received.message();
        if (!received.envelope().clusterId().equals(run.config.clusterId())) {
            return false;
        } else if (message instanceof Handover && code != epoch.code()) {
            // Renewals change no key, so the end of a later one can be verified.
            return Epoch.haveSameNumber(code, epoch.code()) && Epoch.isBefore(epoch.code(), code);
        } else if (message instanceof MinPast past && !isOfEarlierEpoch(past)) {
            return false;
        }
        return code == epoch.code() && isOfThisProtocol(received);
    }

    private boolean isOfEarlierEpoch(MinPast past) {
        return past.said().length() >= EPOCH_OFFSET + Long.BYTES
                && Epoch.isBefore(
                        past.said().unsafeBuffer().slice().getLong(EPOCH_OFFSET),
                        run.config.epoch().code());
    }

    /** A UI has to be of the USIG that the configuration names: with two USIGs a replica has two streams. */
    private boolean isOfThisProtocol(Verified<? extends Message> received) {
        MessageType type = received.message().type();
        if (type.proof() == MessageType.Proof.UI) {
            ReplicaId sender = ((ReplicaMessage) received.message()).replica();
            return run.config
                    .usig()
                    .filter(usigs ->
                            usigs.identity(sender).epoch() == received.ui().epoch())
                    .isPresent();
        }
        return switch (type) {
            case PRE_PREPARE, PREPARE, COMMIT, VIEW_CHANGE, NEW_VIEW -> run.config.protocol() == Protocol.PBFT;
            default -> true;
        };
    }

    @Override
    void stores(Verified<? extends Message> record) {
        if (run.isOwn(record.message())) {
            requireSound("stores ", record.message());
        }
    }

    @Override
    void sends(Verified<? extends Message> own, boolean isNew) {
        if (isNew) {
            requireSound("sends ", own.message());
        }
    }

    private void requireSound(String verb, Message message) {
        Optional<String> flaw = certificates.flaw(message);
        if (flaw.isEmpty() && message instanceof NewView newView) {
            flaw = Certificates.flawOfProposals(newView);
        }
        if (flaw.isPresent()) {
            Invariant broken = message instanceof NewView ? Invariant.SOUND_NEW_VIEW : Invariant.SOUND_EVIDENCE;
            run.breaks(broken, verb + message + ", but " + flaw.get());
        }
    }
}
