package dev.quorate.simulator.check.local;

import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.simulator.observation.Invariant;
import java.util.ArrayList;
import java.util.List;

/** A correct client's request never runs more than a lifetime after it was signed, and no request expires before its deadline. */
final class ExpiryInvariants extends LocalInvariant {
    /** What the replica has reported of the batch that it is scheduling. */
    private final List<RequestId> expired = new ArrayList<>();

    private List<RequestId> running = List.of();

    @Override
    void began(Event.Recovered memory) {
        expired.clear();
    }

    @Override
    void reports(Notice notice) {
        if (notice instanceof Notice.RequestExpired request && request.kind() != Request.Kind.TIME) {
            expired.add(request.request());
        } else if (notice instanceof Notice.BatchScheduled batch) {
            running = batch.requests();
        }
    }

    @Override
    void applies(Effect effect) {
        if (effect instanceof Effect.Execute execute) {
            run.scheduledBatch.ifPresent(batch -> judge(
                    batch,
                    run.facts.agreedMillis(
                            execute.sequenceNumber(), batch.values().timeMillis())));
            expired.clear();
        }
    }

    private void judge(Batch batch, long time) {
        for (RequestId request : running) {
            long late = time - run.facts.lastRunMillis(request);
            if (late > 0) {
                run.breaks(Invariant.REQUESTS_EXPIRE, "runs " + request + " " + late + " ms after its lifetime");
            }
        }
        for (RequestId id : expired) {
            if (batch.requests().stream()
                    .noneMatch(request ->
                            request.id().equals(id) && request.deadline() > 0 && request.deadline() < time)) {
                run.breaks(Invariant.REQUESTS_EXPIRE, "lets " + id + " expire before its deadline");
            }
        }
    }
}
