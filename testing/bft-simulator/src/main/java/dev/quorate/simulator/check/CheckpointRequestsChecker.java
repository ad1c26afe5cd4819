package dev.quorate.simulator.check;

import dev.quorate.core.ClientId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Judgements;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The checkpoint that a correct client is promised covers every operation that had completed when it asked. */
public final class CheckpointRequestsChecker implements Checker {
    private record Call(ClientId client, long session, long ticket) {}

    /** Looked up only, never iterated over. */
    private final Map<RequestId, SequenceNumber> positions = new HashMap<>();

    /** For each open request, the position that it has to cover. Looked up only, never iterated over. */
    private final Map<Call, Long> open = new HashMap<>();

    private long lastCompleted;
    private boolean hasJudged;

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (observation instanceof Observation.Executed batch) {
            batch.requests().forEach(request -> positions.put(request, batch.sequenceNumber()));
        } else if (observation instanceof Observation.Completed done) {
            done.request().map(positions::get).ifPresent(at -> lastCompleted = Math.max(lastCompleted, at.value()));
        } else if (observation instanceof Observation.ClientHandled step) {
            return handled(step);
        }
        return Optional.empty();
    }

    private Optional<Violation> handled(Observation.ClientHandled step) {
        if (step.event() instanceof ClientEvent.Invoke invoke && invoke.kind() == Request.Kind.CHECKPOINT) {
            open.put(new Call(step.client(), step.session(), invoke.ticket()), lastCompleted);
        }
        for (ClientEffect effect : step.effects()) {
            if (effect instanceof ClientEffect.Complete done && done.result().outcome() == Result.Outcome.OK) {
                Long needed = open.remove(new Call(step.client(), step.session(), done.ticket()));
                hasJudged |= needed != null;
                if (needed != null && done.result().value().unsafeBuffer().getLong() < needed) {
                    return Optional.of(Invariant.RECENT_CHECKPOINTS.violated(step.client()
                            + " is promised a checkpoint that is older than an operation at " + needed + "."));
                }
            }
        }
        return Optional.empty();
    }

    @Override
    public void report(Judgements judgements) {
        if (hasJudged) {
            judgements.judged(Invariant.RECENT_CHECKPOINTS);
        }
    }
}
