package dev.quorate.core.service;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.CallRules;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.crypto.Bytes;
import java.util.Optional;

/** Which timers fire in a batch. Results depend on these rules. */
public final class DueTimers {
    private static final int MOST_WITHOUT_CALLS = 256;

    private DueTimers() {}

    /** A batch fires few timers, so that calls are served during a backlog. One more for each call, so that timers keep up with the calls that set them. */
    static Optional<Operation> next(TimerSource timers, Effect.Execute batch, int fired) {
        Effect.Execute.TimerTurn turn = batch.timers().orElseThrow();
        int most = batch.operations().size()
                + Math.min(MOST_WITHOUT_CALLS, turn.rules().limits().get(Limit.MAX_BATCH_REQUESTS));
        return fired < most
                ? next(timers, batch.sequenceNumber(), turn.agreed(), turn.rules(), fired)
                : Optional.empty();
    }

    /**
     * The operation of the earliest timer, if the batch's time has reached its deadline.
     *
     * @param fired how many timers have fired in this batch
     */
    public static Optional<Operation> next(
            TimerSource timers, SequenceNumber at, AgreedValues agreed, CallRules rules, int fired) {
        AgreedValues unpredicted = new AgreedValues(agreed.time(), agreed.seed(), Bytes.EMPTY);
        return timers.earliest()
                .filter(timer -> !timer.deadline().isAfter(agreed.time()))
                .map(timer -> new Operation(timer.client(), at, timer.key(), unpredicted, -1 - fired).withRules(rules));
    }
}
