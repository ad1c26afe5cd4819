package dev.quorate.core.service;

import dev.quorate.core.MapChanges;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Answers watches from the history of a service's map, and counts what that costs. For the service's thread. */
final class ChangeReader {
    /** What an answer costs beside its changes, in bytes. */
    static final int ANSWER_COST = 1 << 10;

    /** What it costs to look at one key, in bytes. */
    static final int STEP_COST = 16;

    private static final WatchReply.Refusal NO_MAP = WatchReply.Refusal.of(
            "the service has no map to watch: it is not a MapService".getBytes(StandardCharsets.UTF_8));

    private ChangeReader() {}

    /** Answers the watches in their order, until the allowance or the client's time for the watch rule is used up. */
    static Event.ChangesRead read(
            Optional<ServiceMap> map, Effect.ReadChanges effect, SequenceNumber admitted, SequenceNumber executed) {
        List<WatchReply.Content> answers = new ArrayList<>();
        long cost = 0;
        for (Watch watch : effect.watches()) {
            if (cost >= effect.allowance()) {
                break;
            } else if (map.isPresent() && !map.get().hasTimeToWatch(effect.client())) {
                cost = effect.allowance(); // So the others wait for the next status interval.
                break;
            }
            long before = steps(map);
            WatchReply.Content answer =
                    map.map(own -> answer(own, watch, admitted, executed)).orElse(NO_MAP);
            answers.add(answer);
            cost += ANSWER_COST + STEP_COST * (steps(map) - before);
            cost += answer instanceof WatchReply.Report report ? report.weight() : 0;
        }
        return new Event.ChangesRead(effect.client(), answers, cost);
    }

    private static long steps(Optional<ServiceMap> map) {
        return map.map(own -> own.history().steps()).orElse(0L);
    }

    private static WatchReply.Content answer(
            ServiceMap map, Watch watch, SequenceNumber admitted, SequenceNumber executed) {
        SequenceNumber after = watch.kind() == Watch.Kind.POSITION ? executed : watch.after();
        try {
            MapChanges found = map.changes(watch.client(), watch.range(), admitted, after, executed);
            SequenceNumber since = found.hasGap() ? found.position() : after;
            return new WatchReply.Report(since, found.changes(), found.position(), executed);
        } catch (OperationRefusedException e) {
            return WatchReply.Refusal.of(e.reason());
        }
    }
}
