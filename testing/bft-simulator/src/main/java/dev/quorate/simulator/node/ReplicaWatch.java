package dev.quorate.simulator.node;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType.Proof;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Drafts;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.OperationsDigest;
import dev.quorate.simulator.observation.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns the events and effects of one correct replica into {@link Observation}s. It lasts as long as one state machine:
 * until a crash or the end of the epoch. Not thread-safe.
 *
 * <p>The driver itself shows what the protocol cannot see: {@link Observation.StateKept} when the store has written a
 * state, and {@link Observation.Counted} when a durable counter moves.
 */
public final class ReplicaWatch {
    /** What the watch needs from the replica's driver. */
    public interface Driver {
        /** The virtual time in nanoseconds. It may stand still. */
        long now();

        /** What the replica's own monotonic clock shows. */
        long nanoTime();

        /** Passes an observation to the checkers. */
        void show(Observation observation);

        /** Reports a violation that needs no checker. */
        void violated(Violation violation);

        /** Validates a frame that the replica sends or stores, with the replica's own validator. */
        Validation validateOwn(Bytes frame);

        /** Whether everything that the replica has written would survive a loss of power. */
        boolean isDurable();

        /** Whether this request of a correct client changes the configuration, so that no service sees it. */
        boolean isChange(RequestId request);

        /** Whether the run has split the replicas on purpose at this position. */
        default boolean isSplit(SequenceNumber at) {
            return false;
        }
    }

    private final ReplicaId machine;
    private final ReplicaCore core;
    private final ClusterConfig config;
    private final Driver driver;
    private final Steps steps;
    private final SyncWatch syncs;
    private final ExecutionLog executions = new ExecutionLog();
    /** What the checkers have seen last; null at first. */
    private ProtocolStatus shown;
    /** Whether the state machine has ended its epoch. It ignores all further events. */
    private boolean left;

    /** @param machine names the replica in observations; unlike its id, this stays the same in all epochs */
    public ReplicaWatch(ReplicaId machine, ReplicaCore core, ClusterConfig config, Driver driver) {
        this.machine = machine;
        this.core = core;
        this.config = config;
        this.driver = driver;
        this.steps = new Steps(machine, driver);
        this.syncs = new SyncWatch(machine, config, driver, steps);
    }

    /**
     * The protocol has handled an event. Call this for every event, {@link Event.Recovered} first, and before any of the
     * effects is applied.
     */
    public void handled(Event event, List<Effect> effects) {
        if (left) {
            return;
        }
        syncs.look();
        if (event instanceof Event.Drained) {
            syncs.onRound();
        } else if (event instanceof Event.Recovered recovered) {
            recovered(recovered);
        } else if (event instanceof Event.Executed executed) {
            executed(executed, effects);
        }
        // A reading of the clock changes nothing, and the event that it comes with follows at once.
        if (!(event instanceof Event.ClockRead)) {
            sampleStatus();
        }
        steps.handled(event, effects);
        left = !effects.isEmpty() && effects.getLast() instanceof Effect.EndEpoch;
    }

    /**
     * The driver is about to carry out an effect. Call this for every effect, in their order. Only a {@link Effect.Persist}
     * may come early: it counts as carried out once the store has written the record.
     */
    public void applied(Effect effect) {
        if (effect instanceof Effect.Persist record) {
            kept(record.record(), record.binds());
            return;
        }
        syncs.look();
        steps.applied(effect);
        if (effect instanceof Effect.Send send) {
            sent(send.message());
        } else if (effect instanceof Effect.Broadcast broadcast) {
            sent(broadcast.message());
            if (broadcast.message().message() instanceof Checkpoint own) {
                driver.show(new Observation.CheckpointTaken(driver.now(), machine, own.sequenceNumber(), own.root()));
            }
        } else if (effect instanceof Effect.Execute execute) {
            executions.given(execute);
        } else if (effect instanceof Effect.Report report && report.notice() instanceof Notice.Diverged diverged) {
            diverged(diverged);
        } else if (effect instanceof Effect.EndEpoch end) {
            sent(end.handover());
            if (core.protocol().status().rejoining().isPresent()
                    && !end.memory().hasLostStore()) {
                driver.show(new Observation.Rejoined(driver.now(), machine));
            }
        } else if (effect instanceof Effect.Halt halt) {
            driver.show(new Observation.ReplicaHalted(
                    driver.now(), machine, halt.cause(), halt.reason(), Optional.empty()));
        }
    }

    private void recovered(Event.Recovered recovered) {
        long now = driver.now();
        boolean firstEpoch = config.epoch().isFirst();
        if (!recovered.first() || recovered.hasLostStore() || !firstEpoch) {
            driver.show(new Observation.Restarted(now, machine, !recovered.hasLostStore()));
        }
        if (!firstEpoch) {
            driver.show(new Observation.InEpoch(now, machine, config));
        }
        driver.show(new Observation.Kept(now, machine, recovered.records(), driver.isDurable()));
        recovered.states().keySet().forEach(at -> driver.show(new Observation.StateKept(now, machine, at)));
        driver.show(new Observation.Began(
                now, machine, core.id(), config, recovered, core.protocol().status()));
    }

    private void executed(Event.Executed executed, List<Effect> effects) {
        List<RequestId> requests = new ArrayList<>();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Report report
                    && report.notice() instanceof Notice.RequestExecuted done
                    && !driver.isChange(done.request())) {
                requests.add(done.request());
            }
        }
        executions
                .add(executed, requests)
                .ifPresent(batch -> driver.show(new Observation.Executed(
                        driver.now(),
                        machine,
                        executed.sequenceNumber(),
                        batch.requests(),
                        OperationsDigest.of(batch.given()),
                        batch.given(),
                        batch.results(),
                        batch.timers())));
    }

    private void sampleStatus() {
        ProtocolStatus status = core.protocol().status();
        if (!status.equals(shown)) {
            shown = status;
            driver.show(new Observation.StatusSampled(driver.now(), machine, status));
        }
    }

    private void kept(Bytes record, boolean binds) {
        boolean isDurable = syncs.onWritten();
        Optional<Digest> draft = config.usig().isPresent() ? Drafts.digestOf(record) : Optional.empty();
        List<Verified<? extends Message>> messages = new ArrayList<>();
        if (draft.isPresent()) {
            driver.show(new Observation.DraftKept(driver.now(), machine, draft.get()));
        } else {
            validOwn(record).ifPresent(messages::add);
        }
        driver.show(new Observation.Kept(driver.now(), machine, messages, isDurable));
        steps.stored(messages.isEmpty() ? Optional.empty() : Optional.of(messages.get(0)), binds && !isDurable);
    }

    /** Shows what binds this replica. Messages of earlier epochs, where it may have had another id, were shown then. */
    private void sent(Verified<? extends Message> message) {
        if (validOwn(message.frame()).isPresent()
                && (message.message().type().proof() != Proof.CHANNEL || message.message() instanceof Commit)
                && message.message() instanceof ReplicaMessage own
                && own.replica().equals(core.id())
                && message.envelope().membershipEpoch() == config.epoch().code()) {
            driver.show(new Observation.Said(driver.now(), machine, message));
        }
    }

    /** What a replica sends or stores has to pass its own validation. */
    private Optional<Verified<? extends Message>> validOwn(Bytes frame) {
        Validation validation = driver.validateOwn(frame);
        if (validation instanceof Validation.Accepted accepted) {
            return Optional.of(accepted.message());
        }
        driver.violated(
                Invariant.MAKES_VALID.violated(core.id() + " sends or stores what it would reject: " + validation));
        return Optional.empty();
    }

    private void diverged(Notice.Diverged diverged) {
        if (driver.isSplit(diverged.sequenceNumber())) {
            return;
        }
        driver.violated(Invariant.DIVERGED.violated(machine + " is correct, and says that its state at "
                + diverged.sequenceNumber() + " is "
                + diverged.own() + ", while a quorum or its own earlier CHECKPOINT vouches for " + diverged.stable()
                + ". Either the service is not deterministic, or a certificate was formed that must not"
                + " exist."));
    }
}
