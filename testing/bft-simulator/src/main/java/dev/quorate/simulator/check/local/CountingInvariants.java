package dev.quorate.simulator.check.local;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Invariant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A replica of MinBFT counts exactly those messages that count in the complete stream (L3 and L4). It rejects any other one right
 * after it has stored it. So its next step shows how it has judged a message, even if no quorum depends on that.
 */
final class CountingInvariants extends LocalInvariant {
    /** @param flaw why the message does not count; empty if it does */
    private record Verdict(Statement statement, Optional<CertifiedStream.Flaw> flaw) {}

    /**
     * The part of a stream that the replica has handled last without a gap.
     *
     * @param view the highest view of a VIEW-CHANGE in that part
     */
    private record Followed(long last, View view) {}

    private final Map<ReplicaId, Followed> followed = new HashMap<>();
    /** How the message that was handled in the last step has to be judged; empty if either is right. */
    private Optional<Verdict> expected = Optional.empty();

    @Override
    void began(Event.Recovered memory) {
        followed.clear();
        expected = Optional.empty();
    }

    /** The replica has handled the next message of a peer's stream. */
    void handled(CertifiedStream.Entry entry) {
        Statement statement = entry.statement;
        Followed before = followed.get(statement.author());
        View known = before != null && before.last() == statement.place() - 1 ? before.view() : View.ZERO;
        if (statement.message() instanceof MinViewChange left) {
            if (left.view().compareTo(known) > 0) {
                known = left.view();
            } else {
                CertifiedStream.Flaw flaw =
                        new CertifiedStream.Flaw(Invariant.SENDERS_VIEW, "its sender was in " + known);
                expected = Optional.of(new Verdict(statement, Optional.of(flaw)));
            }
        } else if (entry.ballot.isPresent() && entry.ballot.get().at().isAfter(run.stable)) {
            expected = Optional.of(new Verdict(statement, entry.flaw()));
        }
        followed.put(statement.author(), new Followed(statement.place(), known));
    }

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
                && expected.filter(verdict -> verdict.statement().equals(Statement.of(rejected.message())))
                        .isPresent());
    }

    private void judged(boolean isRejected) {
        if (expected.isEmpty()) {
            return;
        }
        Statement statement = expected.get().statement();
        Optional<CertifiedStream.Flaw> flaw = expected.get().flaw();
        expected = Optional.empty();
        if (flaw.isPresent() && !isRejected) {
            run.breaks(
                    flaw.get().invariant(),
                    "counts " + statement + ", but " + flaw.get().reason());
        } else if (flaw.isEmpty() && isRejected) {
            run.breaks(Invariant.ONE_VOTE, "rejects " + statement + ", which counts");
        }
    }
}
