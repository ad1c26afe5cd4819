package dev.quorate.simulator.check.duty;

import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.simulator.check.Invariant;
import java.util.Optional;

/** The service gets the prediction of the committed batch, and the latest time of all batches so far. */
final class AgreedValuesDuty extends Duty {
    /** The values of the batch that was scheduled last. */
    private ProposedValues proposed = ProposedValues.NONE;

    /** The positions below this one that were not scheduled yet are void: what is committed there does not count. */
    private SequenceNumber voidBelow = SequenceNumber.ZERO;

    @Override
    void began(Event.Recovered memory) {
        voidBelow = SequenceNumber.ZERO;
    }

    @Override
    void reports(Notice notice) {
        if (notice instanceof Notice.BatchScheduled batch) {
            SequenceNumber at = batch.sequenceNumber();
            Optional<Batch> executed = voidBelow.isAfter(at) ? Optional.empty() : run.knows.committedBatch(at);
            executed.ifPresent(one -> voidBelow = run.knows.after(at, one.digest()));
            proposed = executed.map(Batch::values).orElse(ProposedValues.NONE);
        }
    }

    @Override
    void applies(Effect effect) {
        if (effect instanceof Effect.InstallState) {
            voidBelow = SequenceNumber.ZERO;
        } else if (effect instanceof Effect.Execute execute) {
            long time = run.facts.agreedMillis(execute.sequenceNumber(), proposed.timeMillis());
            for (Operation operation : execute.operations()) {
                if (operation.time().toEpochMilli() != time
                        || !operation.prediction().equals(proposed.prediction())) {
                    run.breaks(
                            Invariant.AGREED_VALUES,
                            "executes " + operation + " with the time "
                                    + operation.time().toEpochMilli() + " and the prediction " + operation.prediction()
                                    + ", instead of " + time + " and " + proposed.prediction());
                }
            }
        }
    }
}
