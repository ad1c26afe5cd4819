package dev.quorate.simulator.byzantine;

import dev.quorate.core.Limit;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.Reply;
import java.util.List;

/**
 * Withholds or delays only the answers to probes and reservations, so that its links seem full.
 *
 * @param timeouts the longest delay, in view timeouts
 */
record DelayAnswers(double shareWithheld, int timeouts) implements Behaviour {
    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        boolean isAnswer = original.as(Committed.class)
                        .filter(answer -> answer.probe().isPresent())
                        .isPresent()
                || original.as(Reply.class)
                        .filter(answer -> answer.request().isQuestion())
                        .isPresent();
        if (!isAnswer) {
            return List.of(original);
        }
        long longest = timeouts
                * adversary.config().limits().period(Limit.VIEW_TIMEOUT).toNanos();
        return adversary.random().chance(shareWithheld)
                ? List.of()
                : List.of(original.later(adversary.random().between(longest / 2, longest)));
    }
}
