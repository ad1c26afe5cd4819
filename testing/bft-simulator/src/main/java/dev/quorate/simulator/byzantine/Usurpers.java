package dev.quorate.simulator.byzantine;

import dev.quorate.core.View;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import java.util.List;

/** Strategies of a faulty replica that wants longer tenures than the correct ones get. */
public final class Usurpers {
    private Usurpers() {}

    /**
     * Supports every request for a view of its own, and no other. Its messages reach the last replica late, which therefore waits less
     * for quorums. So the correct replicas come to disagree on the age of its tenure.
     */
    public static final class Cling implements Behaviour {
        private static final long LATE_NANOS = 100_000_000;

        @Override
        public List<Outgoing> send(Outgoing original, Adversary adversary) {
            boolean isForOther = original.as(ReqViewChange.class)
                    .filter(request -> !isOwn(request.view(), adversary))
                    .isPresent();
            List<Peer> others = adversary.others();
            boolean isLate = original.to().equals(others.getLast());
            return isForOther ? List.of() : List.of(isLate ? original.later(LATE_NANOS) : original);
        }

        @Override
        public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
            return message.message() instanceof ReqViewChange request && isOwn(request.view(), adversary)
                    ? adversary.toOthers(adversary.seal(new ReqViewChange(adversary.self(), request.view())))
                    : List.of();
        }

        private static boolean isOwn(View view, Adversary adversary) {
            return view.primary(adversary.config().n()).equals(adversary.self());
        }
    }

    /** As a backup, withholds its votes early in each view, so that those of every correct replica are needed. */
    public static final class WithholdVotes implements Behaviour {
        private static final long EARLY_NANOS = 10_000_000_000L;

        private View view = View.ZERO;
        private long sinceNanos;

        @Override
        public List<Outgoing> send(Outgoing original, Adversary adversary) {
            View present = adversary.status().map(ProtocolStatus::view).orElse(view);
            if (!present.equals(view)) {
                view = present;
                sinceNanos = adversary.nowNanos();
            }
            boolean isVote = original.as(Prepare.class).isPresent()
                    || original.as(Commit.class).isPresent()
                    || original.as(MinCommit.class).isPresent();
            boolean isEarly = adversary.nowNanos() - sinceNanos < EARLY_NANOS;
            return isVote && isEarly && !adversary.isPrimary() ? List.of() : List.of(original);
        }
    }
}
