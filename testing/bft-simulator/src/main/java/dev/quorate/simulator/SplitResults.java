package dev.quorate.simulator;

import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.simulator.observation.Observation;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Notices when one correct replica answers a request with its result, and another says that the result is gone. */
final class SplitResults {
    private static final Optional<Result> GONE = Optional.of(Result.error(Result.Outcome.NUMBER_TOO_OLD));

    private final Set<RequestId> served = new HashSet<>();
    private final Set<RequestId> denied = new HashSet<>();

    void observe(Observation observation) {
        if (observation instanceof Observation.Applied applied
                && applied.effect() instanceof Effect.SendToClient sent
                && sent.reply().message() instanceof Reply reply) {
            (reply.answer().whole().equals(GONE) ? denied : served).add(reply.request());
        }
    }

    /** Whether that has happened since {@link #clear}. */
    boolean exist() {
        return !Collections.disjoint(served, denied);
    }

    void clear() {
        served.clear();
        denied.clear();
    }
}
