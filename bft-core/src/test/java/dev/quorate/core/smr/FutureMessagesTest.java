package dev.quorate.core.smr;

import static dev.quorate.core.RejectionReason.QUOTA_EXCEEDED;
import static dev.quorate.core.Unsigned.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.View;
import dev.quorate.core.message.Commit;
import dev.quorate.core.wire.Verified;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FutureMessagesTest extends TestParts {
    private Verified<Commit> commit(int from, long view, long at) {
        return sealed(new Commit(id(from), new View(view), seq(at), ROOT));
    }

    private Step hold(FutureMessages future, Verified<Commit> message) {
        return step(
                () -> future.hold(message.message().view(), message.message().sequenceNumber(), message));
    }

    @Test
    void enteringAViewTakesItsMessagesAndDropsThoseOfLowerOnes() {
        FutureMessages future = new FutureMessages(1 << 20, parts.effects);
        LongStream.of(1, 2, 3).forEach(view -> hold(future, commit(2, view, 1)));

        assertThat(future.take(new View(2))).isEqualTo(List.of(commit(2, 2, 1)));

        assertThat(future.take(new View(2))).isEmpty();
        assertThat(future.take(new View(1))).isEmpty();
        assertThat(future.take(new View(3))).hasSize(1);
    }

    @Test
    void x4ASenderLosesItsOldestMessagesBeyondItsBytes() {
        FutureMessages future = new FutureMessages(2 * commit(2, 1, 1).frame().length(), parts.effects);
        hold(future, commit(3, 2, 1));
        hold(future, commit(2, 1, 1));
        hold(future, commit(2, 2, 1));
        future.take(new View(1));
        assertThat(hold(future, commit(2, 2, 2)).effects()).isEmpty();

        assertThat(hold(future, commit(2, 2, 3)).rejections()).containsExactly(QUOTA_EXCEEDED);

        assertThat(future.take(new View(2))).isEqualTo(List.of(commit(2, 2, 2), commit(2, 2, 3), commit(3, 2, 1)));
    }

    @Test
    void x4ASenderHasRoomFor1024Messages() {
        FutureMessages future = new FutureMessages(1 << 20, parts.effects);

        LongStream.rangeClosed(1, 1025).forEach(at -> hold(future, commit(2, 1, at)));

        assertThat(future.take(new View(1))).hasSize(1024);
    }

    @Test
    void aReplayedMessageDisplacesNothing() {
        FutureMessages future = new FutureMessages(2 * commit(2, 1, 1).frame().length(), parts.effects);

        LongStream.of(2, 3, 1, 3, 3, 1).forEach(at -> hold(future, commit(2, 1, at)));

        assertThat(future.take(new View(1))).isEqualTo(List.of(commit(2, 1, 2), commit(2, 1, 3)));
    }

    @Test
    void oneMessageAlwaysFits() {
        assertThat(hold(new FutureMessages(1, parts.effects), commit(2, 1, 1)).effects())
                .isEmpty();
    }

    @Test
    void aRepeatedMessageIsRejected() {
        FutureMessages future = new FutureMessages(1 << 20, parts.effects);
        hold(future, commit(2, 1, 1));

        assertThat(hold(future, commit(2, 1, 1)).rejections()).containsExactly(RejectionReason.DUPLICATE);
    }
}
