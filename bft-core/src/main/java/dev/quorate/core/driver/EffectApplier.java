package dev.quorate.core.driver;

import dev.quorate.core.Limit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.stripe.Striper;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.wire.Verified;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Carries out the effects of one epoch's protocol. For the rounds. */
final class EffectApplier {
    /** Small requests can ask for large results again, and each reply that waits holds copies of one. */
    private static final int MOST_REPLY_BYTES = 4 << 20;

    private final ReplicaDriver driver;
    private final Host host;
    private final Rounds rounds;
    private final Network network;
    private final Striper striper;
    private final TimerQueue<TimerId> timers;
    private final EffectQueue effects;
    private final boolean storeMayBlock;
    private final long statusIntervalNanos;

    private long replyBytes;
    private boolean mayBlock;
    private boolean hasSlowWork;
    // The records that wait.
    private int records;
    private long recordBytes;
    /** When written records have to be synced, if there are any. */
    private long syncDueNanos;

    private Optional<Effect.EndEpoch> end = Optional.empty();

    EffectApplier(ReplicaDriver driver, Rounds rounds, Network network, TimerQueue<TimerId> timers) {
        this.driver = driver;
        this.host = driver.host();
        this.rounds = rounds;
        this.network = network;
        this.striper = new Striper(
                rounds.epoch().membership().config(), rounds.epoch().core().sealer());
        this.timers = timers;
        this.effects = new EffectQueue(new Log(), this::await, this::carryOut);
        this.statusIntervalNanos = rounds.epoch()
                .membership()
                .config()
                .limits()
                .period(Limit.STATUS_INTERVAL)
                .toNanos();
        this.storeMayBlock = driver.lifecycle().durability().orElse(Durability.MEMORY) != Durability.MEMORY;
    }

    /** Adds effects, which wait for {@link #apply}. But a halt happens at once. */
    void add(List<Effect> wanted) {
        effects.add(wanted);
        for (Effect effect : wanted) {
            if (effect instanceof Effect.SendToClient reply) {
                replyBytes += reply.reply().frame().length();
            } else if (effect instanceof Effect.Persist record) {
                records++;
                recordBytes += record.record().length();
                mayBlock |= storeMayBlock;
            } else {
                mayBlock |= effects.hasUnsynced() && EffectQueue.needsSync(effect);
                hasSlowWork |= effect instanceof Effect.Discard
                        ? storeMayBlock
                        : effect instanceof Effect.RenewUsig || effect instanceof Effect.EndEpoch;
            }
        }
    }

    /** A record that binds nobody waits for its sync no longer than a status interval. */
    void syncIfDue(long nowNanos) {
        if (nanosToSync(nowNanos) == 0) {
            effects.requestSync();
            mayBlock = true;
        }
    }

    long nanosToSync(long nowNanos) {
        return effects.hasUnsynced() ? Math.max(0, syncDueNanos - nowNanos) : Long.MAX_VALUE;
    }

    /** Whether {@link #apply} may have to wait for a disk, a device or a lock. */
    boolean mayBlock() {
        return mayBlock || hasSlowWork;
    }

    /** Whether {@link #apply} may have to wait for more than a write and a sync of the log. */
    boolean mayTakeLong() {
        return hasSlowWork || (mayBlock && !driver.lifecycle().hasCapacity(records, recordBytes));
    }

    /** Whether the queued effects should be applied before anything more is handled. */
    boolean mustApply() {
        return replyBytes > MOST_REPLY_BYTES;
    }

    /** Applies what waits, until the host lets a job of the store wait. The rest follows when that is done. */
    void apply() {
        replyBytes = 0;
        mayBlock = false;
        hasSlowWork = false;
        records = 0;
        recordBytes = 0;
        effects.apply();
    }

    boolean isDone() {
        return effects.isIdle();
    }

    /** How the epoch has ended; empty if it has not, or at the second call. */
    Optional<Effect.EndEpoch> takeEnd() {
        Optional<Effect.EndEpoch> taken = end;
        end = Optional.empty();
        return taken;
    }

    private void await(EffectQueue.StoreAction action, Runnable then) {
        if (!driver.hasEnded()) {
            host.run(Job.WRITE_LOG, () -> {
                action.run();
                return () -> {
                    then.run();
                    rounds.onStored();
                };
            });
        }
    }

    private void carryOut(Effect effect) {
        if (driver.hasEnded()) {
            return;
        }
        driver.observer().applied(rounds.epoch().core().id(), effect);
        if (effect instanceof Effect.Send send) {
            network.send(send.to(), send.message());
        } else if (effect instanceof Effect.Broadcast broadcast) {
            broadcast(broadcast.message());
        } else if (effect instanceof Effect.SendToClient reply) {
            network.sendToClient(reply.to(), reply.session(), reply.reply());
        } else if (effect instanceof Effect.ForService work) {
            driver.service().carryOut(work, rounds::postResult);
        } else if (effect instanceof Effect.StartTimer start) {
            timers.start(start.timer(), host.nanoTime() + start.delay().toNanos());
        } else if (effect instanceof Effect.StopTimer stop) {
            timers.stop(stop.timer());
        } else if (effect instanceof Effect.Report report) {
            rounds.onNotice(report.notice());
        } else if (effect instanceof Effect.Certify wanted) {
            driver.usig().certify(wanted, rounds::post);
        } else if (effect instanceof Effect.RenewUsig renewal) {
            driver.usig().renew(renewal, rounds::post);
        } else if (effect instanceof Effect.EndEpoch how) {
            network.broadcast(how.handover());
            network.sendToClients(how.handover());
            end = Optional.of(how);
        } else if (effect instanceof Effect.Halt halt) {
            host.halted(halt.reason());
            driver.end();
        } else if (!isForStoreOnly(effect)) {
            throw new IllegalStateException("no handler for " + effect);
        }
    }

    private void broadcast(Verified<? extends Message> message) {
        List<Verified<Stripe>> stripes = striper.stripesOf(message);
        if (stripes.isEmpty()) {
            network.broadcast(message);
        }
        for (Verified<Stripe> stripe : stripes) {
            network.send(stripe.message().relay(stripes.size() + 1), stripe);
        }
    }

    private static boolean isForStoreOnly(Effect effect) {
        return effect instanceof Effect.Persist || effect instanceof Effect.Discard;
    }

    /** The store, with what a round adds to its steps. */
    private final class Log implements EffectQueue.Store {
        @Override
        public void persist(List<Effect.Persist> group) throws IOException {
            if (!effects.hasUnsynced()) {
                syncDueNanos = host.nanoTime() + statusIntervalNanos;
            }
            driver.lifecycle().persist(group);
        }

        @Override
        public boolean defersSyncs() {
            return driver.lifecycle().defersSyncs();
        }

        /** Peers work on what was sent while this replica waits for its disk. */
        @Override
        public void sync() throws IOException {
            network.flush();
            driver.lifecycle().sync();
        }

        @Override
        public void discard(Effect.Discard discard) throws IOException {
            driver.lifecycle().discard(discard);
        }
    }
}
