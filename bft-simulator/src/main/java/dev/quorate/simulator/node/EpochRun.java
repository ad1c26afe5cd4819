package dev.quorate.simulator.node;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType.Proof;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.runtime.Handovers;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.wire.Drafts;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.check.Observation;
import dev.quorate.simulator.check.OperationsDigest;
import dev.quorate.simulator.check.Violation;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Scheduler;
import dev.quorate.simulator.network.Packet;
import java.util.ArrayList;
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
    private final ExecutionLog executions = new ExecutionLog();
    /** Looked up only, never iterated over. */
    private final Map<TimerId, Scheduler.Cancellable> timers = new HashMap<>();

    private final Randomness random;
    /** What the checkers have seen last; null at first. */
    private ProtocolStatus shown;

    private boolean alive = true;
    /** Whether the state machine has ended its epoch. It ignores all further events. */
    private boolean left;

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
    }

    void end() {
        alive = false;
        effects.cancel();
    }

    ProtocolStatus status() {
        return core.protocol().status();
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
            outbox.received(accepted.message());
            handle(new Event.Received(accepted.message()));
        } else if (validation instanceof Validation.Rejected rejected) {
            world.coverage().count("rejected by validation: " + rejected.reason());
        }
    }

    void start(Event.Recovered recovered) {
        if (replica.isWatched()) {
            world.show(new Observation.Kept(
                    world.now(),
                    replica.id(),
                    recovered.records(),
                    process.disk().isDurable()));
            recovered
                    .states()
                    .keySet()
                    .forEach(at -> world.show(new Observation.StateKept(world.now(), replica.id(), at)));
        }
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
            world.violated(new Violation("survives-input", id() + " throws " + e + " when it handles " + event));
            replica.stop("it threw " + e);
            return;
        }
        if (replica.isWatched() && !left) {
            watch(event, wanted);
        }
        left |= !wanted.isEmpty() && wanted.get(wanted.size() - 1) instanceof Effect.EndEpoch;
        effects.add(wanted);
        effects.apply();
    }

    private void watch(Event event, List<Effect> wanted) {
        if (event instanceof Event.Executed executed) {
            List<RequestId> requests = new ArrayList<>();
            for (Effect effect : wanted) {
                if (effect instanceof Effect.Report report
                        && report.notice() instanceof Notice.RequestExecuted done
                        && !world.changes().contains(done.request())) {
                    requests.add(done.request());
                }
            }
            List<Operation> given = executions.take(executed.sequenceNumber());
            world.show(new Observation.Executed(
                    world.now(),
                    replica.id(),
                    executed.sequenceNumber(),
                    requests,
                    OperationsDigest.of(given),
                    given,
                    executed.results()));
        }
        if (event instanceof Event.ClockRead) {
            return; // Adds nothing to what the replica holds, and the event that it comes with follows at once.
        }
        ProtocolStatus status = status();
        if (!status.equals(shown)) {
            shown = status;
            world.show(new Observation.StatusSampled(world.now(), replica.id(), status));
        }
    }

    private void kept(Bytes record) {
        if (!replica.isWatched()) {
            return;
        }
        Optional<Digest> draft = config.usig().isPresent() ? Drafts.digestOf(record) : Optional.empty();
        List<Verified<? extends Message>> messages = new ArrayList<>();
        if (draft.isPresent()) {
            world.show(new Observation.DraftKept(world.now(), replica.id(), draft.get()));
        } else {
            validOwn(record).ifPresent(messages::add);
        }
        world.show(new Observation.Kept(
                world.now(), replica.id(), messages, process.disk().isDurable()));
    }

    /** A replica checks what it makes as it checks what it receives. */
    private Optional<Verified<? extends Message>> validOwn(Bytes frame) {
        Validation validation = world.validatedFrames().of(frame, self(), core.validator(), context);
        if (validation instanceof Validation.Accepted accepted) {
            return Optional.of(accepted.message());
        }
        world.violated(new Violation("makes-valid", id() + " sends or stores what it would reject: " + validation));
        return Optional.empty();
    }

    private void send(Verified<? extends Message> message, List<Peer> to) {
        if (replica.isWatched() && validOwn(message.frame()).isPresent()) {
            said(message);
        }
        outbox.send(message, to);
    }

    /** Shows the checkers what binds this replica. They have seen messages of earlier epochs, where it may have had another id. */
    private void said(Verified<? extends Message> message) {
        if ((message.message().type().proof() != Proof.CHANNEL || message.message() instanceof Commit)
                && message.message() instanceof ReplicaMessage own
                && own.replica().equals(id())
                && message.envelope().membershipEpoch() == config.epoch().code()) {
            world.show(new Observation.Said(world.now(), replica.id(), message));
        }
    }

    private void apply(Effect effect) {
        if (effect instanceof Effect.Send send) {
            send(send.message(), List.of(places.of(send.to())));
        } else if (effect instanceof Effect.Broadcast broadcast) {
            send(broadcast.message(), others);
            if (replica.isWatched() && broadcast.message().message() instanceof Checkpoint own) {
                world.show(
                        new Observation.CheckpointTaken(world.now(), replica.id(), own.sequenceNumber(), own.root()));
            }
        } else if (effect instanceof Effect.SendToClient reply) {
            outbox.send(reply.reply(), List.of(new Peer.OfClient(reply.to())));
        } else if (effect instanceof Effect.Execute execute) {
            executions.given(execute);
            process.service().give(execute, this::handle);
        } else if (effect instanceof Effect.ForService work) {
            if (work instanceof Effect.InstallState install
                    && install.image().chunks().size() >= MANY_PARTS) {
                world.coverage().count("replica has fetched a state of many parts");
            }
            process.service().give(work, this::handle);
        } else if (effect instanceof Effect.StartTimer start) {
            startTimer(start);
        } else if (effect instanceof Effect.StopTimer stop) {
            cancel(stop.timer());
        } else if (effect instanceof Effect.Report report) {
            world.journal().add(new SimEvent.Noticed(world.now(), id(), report.notice()));
            replica.noticed(report.notice());
        } else if (effect instanceof Effect.Persist record) {
            kept(record.record());
        } else if (effect instanceof Effect.EndEpoch end) {
            send(end.handover(), others);
            for (ClientInfo client : config.clients()) {
                outbox.send(end.handover(), List.of(new Peer.OfClient(client.id())));
            }
            process.nextEpoch(end, status().rejoining().isPresent());
        } else if (effect instanceof Effect.ReportKept asked) {
            handle(new Event.Kept(asked.ticket()));
        } else if (effect instanceof Effect.RenewUsig renew) {
            process.disk().succeeds(() -> handle(process.lifecycle().renew(renew)));
        } else if (effect instanceof Effect.Halt halt) {
            replica.halt(halt.reason());
        } else if (!(effect instanceof Effect.Discard)) {
            throw new IllegalStateException("the simulator does not know what to do with " + effect);
        }
    }

    private void startTimer(Effect.StartTimer start) {
        cancel(start.timer());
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
}
