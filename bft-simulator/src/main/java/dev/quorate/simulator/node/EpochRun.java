package dev.quorate.simulator.node;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.runtime.Handovers;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.check.Invariant;
import dev.quorate.simulator.check.Observation;
import dev.quorate.simulator.check.Violation;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Scheduler;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.situation.Situation;
import dev.quorate.usig.UniqueIdentifier;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Drives the protocol of one epoch as the production driver does, and shows the checkers what it does. */
final class EpochRun {
    private static final int MANY_PARTS = 50;

    /** What the outcome of validation depends on, besides the frame and its sender. */
    private record Context(long epoch, int hashOfUsigs) {}

    private final World world;
    private final SimReplica replica;
    private final ReplicaCore core;
    private final Outbox outbox;
    private final ProcessRun process;
    private final EffectQueue effects;

    private final ClusterConfig config;

    private final Context context;

    private final Places places;
    private final List<Peer> others;
    private final Handovers handovers;
    private final StoredRecords records = new StoredRecords();
    /** Empty for a faulty replica. */
    private final Optional<ReplicaWatch> watch;
    /** Looked up only, never iterated over. */
    private final Map<TimerId, Scheduler.Cancellable> timers = new HashMap<>();

    private final Randomness random;

    private boolean alive = true;
    private boolean draining;

    EpochRun(World world, SimReplica replica, ProcessRun process, Randomness random) {
        ReplicaLifecycle.Current current = process.lifecycle().current();
        this.world = world;
        this.replica = replica;
        this.process = process;
        this.random = random;
        this.core = current.core();
        this.config = current.membership().config();
        this.outbox = replica.outboxIn(config);
        this.context = new Context(config.epoch().code(), config.usig().hashCode());
        this.places = new Places(config);
        this.others = places.all().stream()
                .filter(machine -> !machine.equals(replica.peer()))
                .toList();
        this.handovers = current.membership().handovers();
        this.effects = new EffectQueue(process.lifecycle(), process.disk(), this::apply);
        this.watch = replica.isWatched()
                ? Optional.of(new ReplicaWatch(replica.id(), core, config, new Watched()))
                : Optional.empty();
    }

    void end() {
        alive = false;
        effects.cancel();
    }

    ProtocolStatus status() {
        return core.protocol().status();
    }

    int storedRecords() {
        return records.size();
    }

    ClusterConfig config() {
        return config;
    }

    Places places() {
        return places;
    }

    /** Runs something unless this epoch has ended by then; a paused replica does it when it resumes. */
    private void ifAlive(Runnable step) {
        if (alive) {
            replica.whenRunning(step);
        }
    }

    void receive(Packet packet, long sentAtNanos) {
        Optional<Peer> sender = places.memberAt(packet.from());
        if (sender.isEmpty()) {
            world.network().lose(packet, replica.peer(), "the receiver does not know the sender");
            return;
        }

        Validation validation =
                world.validatedFrames().of(Places.from(sender.get(), packet), core.validator(), context);
        if (validation instanceof Validation.Rejected) {
            handovers
                    .answerTo(packet.frame())
                    .ifPresent(news -> world.network().send(new Packet(replica.peer(), news), packet.from()));
        }
        world.journal()
                .add(new SimEvent.Delivered(
                        world.now(), sentAtNanos, packet.from(), replica.peer(), packet.frame(), validation));
        if (validation instanceof Validation.Accepted accepted) {
            outbox.delayNanos(accepted.message(), packet.from())
                    .ifPresent(nanos -> after(nanos, () -> take(accepted.message())));
        } else if (validation instanceof Validation.Rejected rejected) {
            world.coverage().count("rejected by validation: " + rejected.reason());
        }
    }

    private void take(Verified<? extends Message> valid) {
        outbox.received(valid).forEach(message -> handle(new Event.Received(message)));
    }

    void start(Event.Recovered recovered) {
        give(recovered);
        handle(new Event.Started(replica.secret()));
    }

    /** Gives the protocol an event, and carries out what it wants; the time before the first of those that it gathers. */
    void handle(Event event) {
        if (!alive) {
            return;
        }
        if (draining || event instanceof Event.Drained) {
            give(event);
            return;
        }
        Event clock = new Event.ClockRead(replica.wallClockMillis());
        boolean first = event instanceof Event.Started;
        give(first ? event : clock);
        give(first ? clock : event);
        if (alive) {
            draining = true;
            world.scheduler()
                    .after(
                            random.between(0, world.timing().maxDrainNanos()),
                            () -> ifAlive(() -> {
                                draining = false;
                                handle(new Event.Drained(replica.wallClockMillis()));
                            }));
        }
    }

    private void give(Event event) {
        if (!alive) {
            return; // What it was given before has ended it.
        }
        List<Effect> wanted;
        try {
            wanted = core.protocol().handle(event);
        } catch (RuntimeException e) {
            world.violated(Invariant.SURVIVES_INPUT.violated(id() + " throws " + e + " when it handles " + event));
            replica.stop("it threw " + e);
            return;
        }
        watch.ifPresent(it -> it.handled(event, wanted));
        effects.add(wanted);
        effects.apply();
    }

    private void apply(Effect effect) {
        watch.ifPresent(it -> it.applied(effect));
        if (effect instanceof Effect.Send send) {
            outbox.send(send.message(), List.of(places.of(send.to())));
        } else if (effect instanceof Effect.Broadcast broadcast) {
            outbox.send(broadcast.message(), others);
        } else if (effect instanceof Effect.SendToClient reply) {
            outbox.send(reply.reply(), List.of(new Peer.OfClient(reply.to())));
        } else if (effect instanceof Effect.Execute execute) {
            process.service().give(execute, this::handle);
        } else if (effect instanceof Effect.ForService work) {
            if (work instanceof Effect.InstallState install
                    && install.image().chunks().size() >= MANY_PARTS) {
                world.situations().reached(Situation.LARGE_STATE_FETCHED);
            }
            process.service().give(work, this::handle);
        } else if (effect instanceof Effect.StartTimer start) {
            startTimer(start);
        } else if (effect instanceof Effect.StopTimer stop) {
            cancel(stop.timer());
        } else if (effect instanceof Effect.Report report) {
            world.journal().add(new SimEvent.Noticed(world.now(), id(), report.notice()));
            replica.noticed(report.notice());
        } else if (effect instanceof Effect.EndEpoch end) {
            outbox.send(end.handover(), others);
            for (ClientInfo client : config.clients()) {
                outbox.send(end.handover(), List.of(new Peer.OfClient(client.id())));
            }
            process.nextEpoch(end);
        } else if (effect instanceof Effect.Certify wanted) {
            certify(wanted);
        } else if (effect instanceof Effect.RenewUsig renew) {
            process.disk().succeeds(() -> handle(process.lifecycle().renew(renew)));
        } else if (effect instanceof Effect.Halt halt) {
            replica.stop(halt.reason());
        } else if (effect instanceof Effect.Persist record) {
            records.add(record);
        } else if (effect instanceof Effect.Discard discard) {
            records.discard(discard);
            replica.discarded(records.size());
        } else {
            throw new IllegalStateException("the simulator does not know what to do with " + effect);
        }
    }

    /** The counter moves at some moment of a slow USIG's time, so a crash may come before or after that. */
    private void certify(Effect.Certify wanted) {
        long usual = world.usigs().uiNanos(replica.id());
        long nanos = usual == 0 ? 0 : random.between(usual / 2, usual * 3 / 2);
        long untilCounted = nanos == 0 ? 0 : random.between(0, nanos);
        after(
                untilCounted,
                () -> process.disk().succeeds(() -> {
                    UniqueIdentifier ui = process.lifecycle().certify(wanted);
                    after(nanos - untilCounted, () -> answer(ui, nanos));
                }));
    }

    private void answer(UniqueIdentifier ui, long nanos) {
        long due = world.now();
        world.usigs()
                .answer(
                        replica.id(),
                        () -> ifAlive(
                                () -> handle(new Event.Certified(ui, Duration.ofNanos(nanos + world.now() - due)))));
    }

    private void after(long nanos, Runnable step) {
        if (nanos == 0) {
            step.run();
        } else {
            world.scheduler().after(nanos, () -> ifAlive(step));
        }
    }

    private void startTimer(Effect.StartTimer start) {
        cancel(start.timer());
        if (start.timer().kind() == TimerId.Kind.VIEW) {
            replica.waitsForView(start.delay());
        }
        long delay = (long) (start.delay().toNanos() * replica.clockRate());
        timers.put(
                start.timer(),
                world.scheduler()
                        .after(
                                delay,
                                () -> ifAlive(() -> {
                                    timers.remove(start.timer());
                                    world.journal().add(new SimEvent.TimerFired(world.now(), id(), start.timer()));
                                    handle(new Event.TimerFired(start.timer()));
                                })));
    }

    private void cancel(TimerId timer) {
        Scheduler.Cancellable running = timers.remove(timer);
        if (running != null) {
            running.cancel();
        }
    }

    /** The machines of the other replicas. */
    List<Peer> others() {
        return others;
    }

    private Peer self() {
        return new Peer.OfReplica(core.id());
    }

    /** In the configuration that it is in. */
    private ReplicaId id() {
        return core.id();
    }

    private final class Watched implements ReplicaWatch.Driver {
        @Override
        public long now() {
            return world.now();
        }

        @Override
        public void show(Observation observation) {
            replica.show(observation);
        }

        @Override
        public void violated(Violation violation) {
            replica.health().violated(violation);
        }

        @Override
        public Validation validateOwn(Bytes frame) {
            return world.validatedFrames().of(frame, self(), core.validator(), context);
        }

        @Override
        public boolean isDurable() {
            return process.disk().isDurable();
        }

        @Override
        public boolean isChange(RequestId request) {
            return world.changes().contains(request);
        }
    }
}
