package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.batchAt;
import static dev.quorate.core.pbft.Steps.commit;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.prepare;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.wire.Verified;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A service takes long to predict, or to judge predictions. */
class SlowPredictionTest {
    private static final long NOW = 1_000_000_000;

    private final Steps primary = Steps.predicting(0).clock(NOW);

    @Test
    void stillProposesIfThePipelineShrinksDuringAPrediction() {
        Batch first = propose(0, 1, 1, NOW);
        order(1, first, NOW + 10); // The best time of a proposal: 10 ms.
        Batch second = propose(0, 2, 2, NOW + 10);
        Batch third = propose(1, 1, 3, NOW + 10);
        Verified<Request> late = primary.request(2, 1, "late");
        primary.on(late).predicts(0, 4, "late").nothingElse();
        order(2, second, NOW + 510); // Proposals take much longer now: one may be open, and the third is.

        primary.predicted(0, 4, "sunny");
        boolean proposed = proposes(primary.effects());
        order(3, third, NOW + 520);
        primary.on(late);
        proposed |= proposes(primary.effects()); // The client asks again.
        for (int i = 0; i < 100; i++) {
            primary.on(new Event.Drained(NOW + 600 + i));
            proposed |= proposes(primary.effects());
        }
        assertThat(proposed).as("whether the late request is ever proposed").isTrue();
    }

    @Test
    void x4ABackupAsksItsServiceLaterWhileTooMuchWaitsForIt() {
        Steps backup = Steps.predicting(1, Limits.defaults().with(Limit.WINDOW_BYTES, 1 << 20))
                .clock(NOW);
        Batch large = batchAt(NOW, "sunny", backup.request(0, 1, "x".repeat(600_000)));
        Batch small = batchAt(NOW, "sunny", backup.request(0, 2, "x"));
        backup.on(prePrepare(0, 1, large)).judges(1, large, "sunny");

        backup.on(prePrepare(0, 65, small)).nothingElse();

        backup.judged(1, large, true).whatever();
        backup.on(new Event.TimerFired(new TimerId(TimerId.Kind.STATUS, View.ZERO)))
                .judges(65, small, "sunny");
    }

    /** A request arrives, and is proposed with its prediction. */
    private Batch propose(int client, long number, long at, long now) {
        primary.on(primary.request(client, number, "x")).whatever();
        primary.on(new Event.Drained(now)).whatever();
        primary.predicted(0, at, "sunny");
        return primary.effects().stream()
                .filter(Effect.Broadcast.class::isInstance)
                .map(effect -> ((Effect.Broadcast) effect).message().message())
                .filter(PrePrepare.class::isInstance)
                .flatMap(message -> ((PrePrepare) message).batch().stream())
                .findFirst()
                .orElseThrow();
    }

    private void order(long at, Batch batch, long now) {
        primary.clock(now).whatever();
        primary.on(prepare(1, 0, at, batch)).whatever();
        primary.on(prepare(2, 0, at, batch)).whatever();
        primary.on(commit(1, 0, at, batch)).whatever();
        primary.on(commit(2, 0, at, batch)).whatever();
        primary.executed(at, "done").whatever();
    }

    private static boolean proposes(List<Effect> effects) {
        return effects.stream()
                .anyMatch(effect -> effect instanceof Effect.Predict
                        || (effect instanceof Effect.Broadcast broadcast
                                && broadcast.message().message() instanceof PrePrepare));
    }
}
