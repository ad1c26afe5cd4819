package dev.quorate.transport.driver;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.transport.thread.TimerQueue;
import java.io.IOException;
import java.util.List;

/** Applies the protocol's effects, and waits for the store meanwhile. For the thread that runs the round. */
final class EffectApplier {
    /** Small requests can ask for large results again, and each reply that waits holds copies of one. */
    private static final int MOST_REPLY_BYTES = 4 << 20;

    /** Carries out the effects that are not for the store, the network or the timers. */
    interface Handler {
        void forService(Effect.ForService work);

        void certify(Effect.Certify wanted);

        void report(Notice notice);

        /** An effect has led to an event for the protocol. */
        void happened(Event event);

        Event.UsigRenewed renew(Effect.RenewUsig renewal) throws IOException;

        void ended(Effect.EndEpoch end);

        /** The store or the USIG has failed, and the replica has to stop. */
        void failed(IOException cause);
    }

    private final ReplicaId self;
    private final Outgoing outgoing;
    private final TimerQueue timers;
    private final ReplicaObserver observer;
    private final Handler handler;
    private final EffectQueue effects;

    private final boolean storeMayBlock;
    private long replyBytes;
    private boolean mayBlock;

    EffectApplier(
            ReplicaId self,
            EffectQueue.Store store,
            boolean storeMayBlock,
            Outgoing outgoing,
            TimerQueue timers,
            ReplicaObserver observer,
            Handler handler) {
        this.self = self;
        this.storeMayBlock = storeMayBlock;
        this.outgoing = outgoing;
        this.timers = timers;
        this.observer = observer;
        this.handler = handler;
        this.effects = new EffectQueue(store, this::await, this::carryOut);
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
            mayBlock |= mayBlock(effect);
        }
    }

    private boolean mayBlock(Effect effect) {
        return isForStoreOnly(effect)
                ? storeMayBlock
                : effect instanceof Effect.RenewUsig || effect instanceof Effect.EndEpoch;
    }

    /** Whether {@link #apply} may have to wait for a disk, a device or a lock. */
    boolean mayBlock() {
        return mayBlock;
    }

    /** Applies all that waits. */
    void apply() {
        replyBytes = 0;
        mayBlock = false;
        effects.apply();
        outgoing.flush();
    }

    /** Whether the queued effects should be applied before anything more is handled. */
    boolean mustApply() {
        return replyBytes > MOST_REPLY_BYTES;
    }

    private void await(EffectQueue.StoreAction action, Runnable then) {
        try {
            action.run();
        } catch (IOException e) {
            fail(e);
            return;
        }
        then.run();
    }

    private void carryOut(Effect effect) {
        observer.applied(self, effect);
        if (effect instanceof Effect.Send send) {
            outgoing.send(send.to(), send.message().frame());
        } else if (effect instanceof Effect.Broadcast broadcast) {
            outgoing.broadcast(broadcast.message().frame());
        } else if (effect instanceof Effect.SendToClient reply) {
            outgoing.sendToClient(reply.to(), reply.session(), reply.reply().frame());
        } else if (effect instanceof Effect.ForService work) {
            handler.forService(work);
        } else if (effect instanceof Effect.StartTimer start) {
            timers.start(start.timer(), System.nanoTime() + start.delay().toNanos());
        } else if (effect instanceof Effect.StopTimer stop) {
            timers.stop(stop.timer());
        } else if (effect instanceof Effect.Report report) {
            handler.report(report.notice());
        } else if (effect instanceof Effect.Certify wanted) {
            handler.certify(wanted);
        } else if (effect instanceof Effect.RenewUsig renewal) {
            renew(renewal);
        } else if (effect instanceof Effect.EndEpoch end) {
            outgoing.sendToAll(end.handover().frame());
            handler.ended(end);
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
            handler.happened(handler.renew(renewal));
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Cancels all queued effects. */
    private void fail(IOException cause) {
        effects.cancel();
        handler.failed(cause);
    }
}
