package dev.quorate.simulator.situation;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Commit;
import dev.quorate.core.pbft.AbstentionRange;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Situation;
import java.util.Optional;

/** Detects the situations in which one replica has put off a sync, or spares a message. */
final class SparedWork {
    private final Standing replica;

    /** The newest record, if that is not synced. */
    private Optional<Bytes> unsynced = Optional.empty();

    private Optional<AbstentionRange> doubt = Optional.empty();
    private boolean wasClosed;

    SparedWork(Standing replica) {
        this.replica = replica;
    }

    void kept(Observation.Kept kept) {
        if (!kept.durable()) {
            kept.records().forEach(record -> unsynced = Optional.of(record.frame()));
        }
    }

    void onSynced() {
        unsynced = Optional.empty();
    }

    void onClosed() {
        wasClosed = true;
    }

    void began(Observation.Began began) {
        Event.Recovered memory = began.memory();
        unsynced.filter(frame -> !memory.hasLostStore()
                        && Envelope.unverified(frame).orElseThrow().membershipEpoch()
                                == began.config().epoch().code())
                .ifPresent(frame -> replica.reaches(
                        Situation.RECORD_LOST,
                        memory.records().stream().map(Verified::frame).noneMatch(frame::equals)));
        doubt = AbstentionRange.in(memory.metadata(), began.config().epoch());
        replica.reaches(
                Situation.DOUBT_OUTLASTS_STOP,
                wasClosed
                        && isInDoubt(
                                began.status().view(), began.status().ordered().next()));
        unsynced = Optional.empty();
        wasClosed = false;
    }

    private boolean isInDoubt(View view, SequenceNumber at) {
        return doubt.filter(it -> it.view().equals(view) && !at.isAfter(it.upTo()))
                .isPresent();
    }

    void applied(ReplicaId machine, Effect effect) {
        if (effect instanceof Effect.Broadcast sent && sent.message().message() instanceof Commit commit) {
            replica.reaches(
                    Situation.BACKUP_ABSTAINS,
                    isInDoubt(commit.view(), commit.sequenceNumber()) && !replica.leadsOn(machine));
        } else if (effect instanceof Effect.Report report) {
            if (report.notice() instanceof Notice.PrimarySuspected suspected
                    && suspected.cause() == Suspicion.IN_DOUBT) {
                replica.reaches(
                        replica.machineOf(suspected.primary()).equals(machine)
                                ? Situation.PRIMARY_IN_DOUBT
                                : Situation.BACKUP_IN_DOUBT_MISSED);
            } else if (report.notice() instanceof Notice.PrimarySuspected suspected) {
                replica.reaches(Situation.PRIMARY_LACKS_VOTERS, suspected.cause() == Suspicion.LACKS_VOTERS);
            }
        }
    }
}
