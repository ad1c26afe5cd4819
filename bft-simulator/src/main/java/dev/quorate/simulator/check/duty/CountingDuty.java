package dev.quorate.simulator.check.duty;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.message.Message;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.check.Invariant;
import java.util.List;
import java.util.Optional;

/**
 * A replica of MinBFT counts exactly those votes above its stable checkpoint that count in the complete stream (L4). It rejects
 * any other one right after it has stored it. So its next step shows how it has judged a vote, even if no quorum depends on it.
 */
final class CountingDuty extends Duty {
    @Override
    void handles(Event event) {
        judged(false);
    }

    @Override
    void receives(Verified<? extends Message> message, List<Statement> statements) {
        judged(false);
    }

    @Override
    void stores(Verified<? extends Message> record) {
        judged(false);
    }

    @Override
    void reports(Notice notice) {
        judged(notice instanceof Notice.Rejected rejected
                && rejected.reason() == RejectionReason.CONFLICTING
                && run.justHandled
                        .filter(vote -> vote.statement.equals(Statement.of(rejected.message())))
                        .isPresent());
    }

    private void judged(boolean isRejected) {
        if (run.justHandled.isEmpty()) {
            return;
        }
        CertifiedStream.Entry vote = run.justHandled.get();
        run.justHandled = Optional.empty();
        Optional<CertifiedStream.Flaw> flaw = vote.flaw();
        if (flaw.isPresent() && !isRejected) {
            run.breaks(
                    flaw.get().invariant(),
                    "counts " + vote.statement + ", but " + flaw.get().reason());
        } else if (flaw.isEmpty() && isRejected) {
            run.breaks(Invariant.ONE_VOTE, "rejects " + vote.statement + ", which counts");
        }
    }
}
