package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a backup on slow links shows a large request to its peers. A tenure has 30 ticks, and a grace period at most 60. */
class ShowingTest extends TestParts {
    private static final int ROUND_TRIP_TICKS = 6;

    private record Answer(long dueAt, ReplicaId peer, long probe) {}

    private final List<Answer> answers = new ArrayList<>();
    private long now;

    ShowingTest() {
        use(ConfigAndKeys.of(Protocol.PBFT, 4, 4, Limits.defaults()), new CommonParts());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 40})
    void itWaitsForATenureAfterTheGracePeriod(int idleTicks) {
        pass(idleTicks);
        List.of(0, 2, 3).forEach(peer -> parts.inTransit.onRoundTrip(id(peer), ROUND_TRIP_TICKS));
        arrive();

        assertThat(showsRequest(pass(89))).isFalse();
        assertThat(showsRequest(pass(1))).isTrue();
    }

    @Test
    void itIsNotShownDuringASlowViewChange() {
        pass(40);
        arrive();
        pass(10);
        List.of(2, 3).forEach(peer -> parts.synchronizer.onPeerView(id(peer), new View(2)));

        assertThat(showsRequest(pass(25))).isFalse();
        assertThat(parts.synchronizer.isInGracePeriod()).isTrue();
    }

    private void arrive() {
        Request request = new Request(new RequestId(new ClientId(0), 1, 1), Bytes.wrap(new byte[20_000]));
        new RequestHandler(parts, () -> {}).onRequest(keys.clientSealer(0).seal(request));
    }

    private Step pass(int ticks) {
        return step(() -> repeat(ticks, this::tick));
    }

    /** Whether a request went to another backup. */
    private boolean showsRequest(Step step) {
        return step.of(Effect.Send.class).stream()
                .anyMatch(send -> send.message().message() instanceof Request
                        && !send.to().equals(parts.primary()));
    }

    private void tick() {
        bare.passInterval(false);
        now++;
        parts.inTransit.probe((peer, probe) -> answers.add(new Answer(now + ROUND_TRIP_TICKS, peer, probe)));
        answers.stream()
                .filter(answer -> answer.dueAt() == now)
                .forEach(answer -> parts.inTransit.onAnswer(answer.peer(), answer.probe()));
    }
}
