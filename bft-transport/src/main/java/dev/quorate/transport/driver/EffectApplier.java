package dev.quorate.transport.driver;

import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.storage.StoreException;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Applies the protocol's effects. For the replica thread only, which waits for the store. */
final class EffectApplier {
    /** Small requests can ask for large results again, and each reply that waits holds copies of one. */
    private static final int MOST_REPLY_BYTES = 4 << 20;

    private final ReplicaCore core;
    private final Persistence persistence;
    private final Outgoing outgoing;
    private final ServiceThread service;
    private final TimerQueue timers;
    private final Consumer<Notice> notices;
    private final ReplicaObserver observer;
    private final Consumer<Event> happened;
    private final Consumer<Event.Recovered> ended;
    private final Consumer<IOException> failed;
    private final EffectQueue effects;
    private long replyBytes;

    /**
     * @param happened gets the events that some effects produce
     * @param ended gets the first event of the next epoch
     * @param failed stops the replica, since its store or its USIG has failed
     */
    EffectApplier(
            ReplicaCore core,
            Persistence persistence,
            Outgoing outgoing,
            ServiceThread service,
            TimerQueue timers,
            Consumer<Notice> notices,
            ReplicaObserver observer,
            Consumer<Event> happened,
            Consumer<Event.Recovered> ended,
            Consumer<IOException> failed) {
        this.core = core;
        this.persistence = persistence;
        this.outgoing = outgoing;
        this.service = service;
        this.timers = timers;
        this.notices = notices;
        this.observer = observer;
        this.happened = happened;
        this.ended = ended;
        this.failed = failed;
        this.effects = new EffectQueue(persistence, this::await, this::carryOut);
    }

    /**
     * Adds effects, which wait for {@link #apply}.
     *
     * @throws HaltException if the replica has to stop
     */
    void add(List<Effect> wanted) {
        effects.add(wanted);
        for (Effect effect : wanted) {
            if (effect instanceof Effect.SendToClient reply) {
                replyBytes += reply.reply().frame().length();
            }
        }
    }

    /** Applies all that waits. */
    void apply() {
        replyBytes = 0;
        effects.apply();
        outgoing.flush();
    }

    /** Whether the queued effects should be applied before anything more is handled. */
    boolean mustApply() {
        return persistence.mustPersist() || replyBytes > MOST_REPLY_BYTES;
    }

    private void await(EffectQueue.Deed deed, Runnable then) {
        try {
            deed.run();
        } catch (StoreException e) {
            fail(e);
            return;
        }
        then.run();
    }

    private void carryOut(Effect effect) {
        observer.applied(core.id(), effect);
        if (effect instanceof Effect.Send send) {
            outgoing.send(send.to(), send.message().frame());
        } else if (effect instanceof Effect.Broadcast broadcast) {
            outgoing.broadcast(broadcast.message().frame());
        } else if (effect instanceof Effect.SendToClient reply) {
            outgoing.sendToClient(reply.to(), reply.session(), reply.reply().frame());
        } else if (effect instanceof Effect.ForService work) {
            service.carryOut(work);
        } else if (effect instanceof Effect.StartTimer start) {
            timers.start(start.timer(), System.nanoTime() + start.delay().toNanos());
        } else if (effect instanceof Effect.StopTimer stop) {
            timers.stop(stop.timer());
        } else if (effect instanceof Effect.Report report) {
            notices.accept(report.notice());
        } else if (effect instanceof Effect.ReportKept asked) {
            happened.accept(new Event.Kept(asked.ticket()));
        } else if (effect instanceof Effect.RenewUsig renewal) {
            renew(renewal);
        } else if (effect instanceof Effect.EndEpoch end) {
            outgoing.sendToAll(end.handover().frame());
            ended.accept(end.memory());
        } else if (effect instanceof Effect.Halt halt) {
            throw new HaltException(halt.reason());
        } else if (!isForStoreOnly(effect)) {
            throw new IllegalStateException("nobody carries out " + effect);
        }
    }

    private static boolean isForStoreOnly(Effect effect) {
        return effect instanceof Effect.Persist || effect instanceof Effect.Discard;
    }

    private void renew(Effect.RenewUsig renewal) {
        try {
            happened.accept(persistence.renew(renewal));
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Cancels all queued effects. */
    private void fail(IOException cause) {
        effects.cancel();
        failed.accept(cause);
    }
}
