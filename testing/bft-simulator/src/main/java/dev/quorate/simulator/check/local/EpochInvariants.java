package dev.quorate.simulator.check.local;

import dev.quorate.core.Epoch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.observation.Invariant;
import java.util.Optional;

/** Epochs end at one place and begin with a HANDOVER (L11), and a replica that has lost its store is silent until one does (A1). */
final class EpochInvariants extends LocalInvariant {
    private Optional<Epoch> last = Optional.empty();
    /** The HANDOVER by which the last run ended; empty if it crashed. */
    private Optional<Handover> leftBy = Optional.empty();

    private boolean hasLostStore;
    /** The random number of the REJOIN that it has sent in this run. */
    private Optional<Bytes> nonce = Optional.empty();

    @Override
    void began(Event.Recovered memory) {
        Epoch epoch = run.config.epoch();
        if (!memory.hasLostStore()
                && last.filter(was -> Epoch.isBefore(epoch.code(), was.code())).isPresent()) {
            run.breaks(Invariant.EPOCHS, "goes back from " + last.get() + " to " + epoch);
        }
        // Only a replica that has not restarted in between is given its first start again.
        if (memory.first() && leftBy.isPresent()) {
            StableCertificate end = leftBy.get().certificate();
            if (!epoch.begin().equals(end.sequenceNumber()) || !epoch.state().equals(end.root())) {
                run.breaks(
                        Invariant.EPOCHS,
                        "begins " + epoch + " with another state than its " + leftBy.get() + " proves");
            }
        }
        last = Optional.of(epoch);
        leftBy = Optional.empty();
        nonce = Optional.empty();
        hasLostStore = memory.hasLostStore() || (hasLostStore && !memory.first());
    }

    @Override
    void sends(Verified<? extends Message> own, boolean isNew) {
        Message message = own.message();
        if (message instanceof Rejoin rejoin && isNew) {
            nonce = Optional.of(rejoin.nonce());
        } else if (hasLostStore && isNew && isVote(message)) {
            run.breaks(
                    Invariant.SILENT_UNTIL_REJOINED,
                    "has lost its store, and sends " + own + " before it has rejoined");
        } else if (message instanceof Checkpoint checkpoint && isNew) {
            vouchesFor(checkpoint);
        }
    }

    private static boolean isVote(Message message) {
        return message instanceof Commit
                || (message.type().proof() != MessageType.Proof.CHANNEL && !(message instanceof Handover));
    }

    private void vouchesFor(Checkpoint own) {
        Optional<Digest> other = run.epoch.next.computeIfAbsent(own.sequenceNumber(), at -> own.next());
        if (!other.equals(own.next())) {
            run.breaks(
                    Invariant.EPOCHS, "sends " + own + ", but a correct replica names the next configuration " + other);
        } else if (own.next().isPresent()) {
            run.epoch.end = Optional.of(own.sequenceNumber());
            requireNothingBeyondTheEnd();
        }
    }

    @Override
    void reports(Notice notice) {
        if (notice instanceof Notice.BatchScheduled batch
                && batch.sequenceNumber().isAfter(run.epoch.scheduled)) {
            run.epoch.scheduled = batch.sequenceNumber();
            requireNothingBeyondTheEnd();
        }
    }

    private void requireNothingBeyondTheEnd() {
        if (run.epoch.end.filter(run.epoch.scheduled::isAfter).isPresent()) {
            run.breaks(
                    Invariant.EPOCHS,
                    "shows that " + run.epoch.scheduled + " is executed in " + run.config.epoch() + ", which ends at "
                            + run.epoch.end.get());
        }
    }

    @Override
    void applies(Effect effect) {
        if (effect instanceof Effect.EndEpoch end) {
            Handover handover = end.handover().message();
            leftBy = Optional.of(handover);
            new Certificates(run.config)
                    .flaw(handover)
                    .ifPresent(flaw -> run.breaks(Invariant.EPOCHS, "ends its epoch by " + handover + ", but " + flaw));
            if (hasLostStore && !end.memory().hasLostStore()) {
                rejoinsBy(handover);
            }
        } else if (hasLostStore && ExecutionInvariants.answersRead(effect)) {
            run.breaks(
                    Invariant.SILENT_UNTIL_REJOINED, "has lost its store, and answers a read before it has rejoined");
        }
    }

    /** Any other epoch may be one in which it has voted already. */
    private void rejoinsBy(Handover handover) {
        Optional<Bytes> named = Renewal.decode(handover.configuration())
                .map(renewal -> renewal.nonces().get(run.self));
        if (nonce.isEmpty() || !nonce.equals(named)) {
            run.breaks(
                    Invariant.SILENT_UNTIL_REJOINED,
                    "takes part again, although its own REJOIN has not ended the epoch");
        }
        hasLostStore = false;
    }
}
