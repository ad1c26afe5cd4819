package dev.quorate.simulator.check.local;

import dev.quorate.core.Epoch;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Status;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Invariant;
import java.util.stream.IntStream;

/** Liars move nobody: a replica leaves its view only when {@code f+1} replicas want to. And it never goes back. */
final class ViewInvariants extends LocalInvariant {
    /** The highest view that each replica is known to have reached or asked for, by id. */
    private long[] wanted;
    /** A state of MinBFT names VIEW-CHANGEs that the replica may never have received. */
    private boolean hasInstalledState;
    /** The highest view in which it has sent a binding message. */
    private long promised;

    @Override
    void began(Event.Recovered memory) {
        wanted = new long[run.quorums.n()];
        hasInstalledState = false;
        promised = run.continues ? promised : 0;
        if (run.view.number() < promised) {
            run.breaks(Invariant.VIEWS_RISE, "restarts in " + run.view + ", but had reached view " + promised);
        }
    }

    @Override
    void learns(Statement statement) {
        ReplicaMessage message = statement.message();
        long view = Statement.viewOf(message);
        if (message instanceof ReqViewChange wish) {
            view = wish.view().number();
        } else if (message instanceof Status status) {
            view = status.view().number();
        }
        int author = statement.author().value();
        if (author < wanted.length) {
            wanted[author] = Math.max(wanted[author], view);
        }
    }

    @Override
    void sends(Verified<? extends Message> own, boolean isNew) {
        if (isNew) {
            promised = Math.max(promised, Statement.viewOf(own.message()));
            if (Statement.viewOf(own.message()) > run.view.number()) {
                run.breaks(Invariant.LEAVES_WITH_SUPPORT, "sends " + own + " while it is in " + run.view);
            }
        }
    }

    @Override
    void applies(Effect effect) {
        hasInstalledState |= effect instanceof Effect.InstallState;
    }

    @Override
    void reports(Notice notice) {
        if (notice instanceof Notice.ViewLeft left) {
            movesTo(left.target());
        } else if (notice instanceof Notice.ViewEntered entered) {
            movesTo(entered.view());
        }
    }

    private void movesTo(View target) {
        Epoch epoch = run.config.epoch();
        long first = (epoch.number() + epoch.renewals()) % run.quorums.n();
        if (target.compareTo(run.view) < 0) {
            run.breaks(Invariant.VIEWS_RISE, "goes back from " + run.view + " to " + target);
        } else if (!target.equals(run.view) && target.number() != first && support(target) < run.quorums.weak()) {
            run.breaks(
                    Invariant.LEAVES_WITH_SUPPORT,
                    "leaves for " + target + ", which " + support(target) + " replicas want, and needs "
                            + run.quorums.weak());
        }
    }

    private long support(View target) {
        return IntStream.range(0, wanted.length)
                .filter(id -> wanted[id] >= target.number()
                        || (hasInstalledState
                                && run.stream(new ReplicaId(id)).view().compareTo(target) >= 0))
                .count();
    }
}
