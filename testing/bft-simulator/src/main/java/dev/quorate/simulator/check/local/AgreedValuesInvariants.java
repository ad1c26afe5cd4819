package dev.quorate.simulator.check.local;

import dev.quorate.core.Operation;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.core.smr.Effect;
import dev.quorate.simulator.observation.Invariant;

/** The service gets the prediction of the committed batch, and the latest time of all batches so far. */
final class AgreedValuesInvariants extends LocalInvariant {
    @Override
    void applies(Effect effect) {
        if (effect instanceof Effect.Execute execute) {
            ProposedValues proposed = run.scheduledBatch.map(Batch::values).orElse(ProposedValues.NONE);
            long time = run.facts.agreedMillis(execute.sequenceNumber(), proposed.timeMillis());
            if (execute.timers()
                    .filter(turn -> turn.agreed().time().toEpochMilli() != time || proposed.equals(ProposedValues.NONE))
                    .isPresent()) {
                run.breaks(
                        Invariant.AGREED_VALUES,
                        "fires timers at " + execute.sequenceNumber() + " without the batch's agreed time");
            }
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
