package dev.quorate.core.pbft;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestCluster;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.minbft.MinBftReplica;
import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.runtime.TestPlatform;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.util.Optional;

/** One replica of a {@link LoopbackCluster} through its lives and epochs, with its store, its USIG and its service. */
final class LoopbackReplica {
    private final LoopbackCluster cluster;
    private final TestCluster keys;
    /** The configuration with which it is started, like an old file. */
    private final ClusterConfig given;

    private final int number;
    private final boolean predicts;
    final LoopbackService service;

    LoopbackStore store = new LoopbackStore();
    TestUsigs.Counter usig;
    /** Whether every part of a state that it sends is wrong. */
    boolean corrupts;

    private int starts;
    private ReplicaLifecycle lifecycle;

    // --- of one epoch

    private MessageValidator validator;
    private Sealer sealer;
    private ReplicaProtocol protocol;
    private EffectQueue effects;
    /** Null if none runs: all others are those of status intervals. */
    private TimerId viewTimer;

    private long ticksLeft;

    LoopbackReplica(LoopbackCluster cluster, TestCluster keys, ClusterConfig given, int number, boolean predicts) {
        this.cluster = cluster;
        this.keys = keys;
        this.given = given;
        this.number = number;
        this.predicts = predicts;
        this.usig = TestUsigs.of(number);
        this.service = new LoopbackService(this::keep, this::handle);
    }

    /**
     * Starts with what is in its store.
     *
     * @param bootstrap whether an empty one means that it never ran before
     */
    void start(boolean bootstrap) {
        await(() -> lifecycle = new Steered().open(given, keys.replica(number), store, bootstrap), this::enter);
    }

    /** The test plays the service. */
    private final class Steered extends TestPlatform {
        private Steered() {
            super(usig);
        }

        @Override
        public ReplicaCore core(
                ClusterConfig config, Identity identity, ReplicatedService unused, Optional<ReplicaUsig> usigs) {
            ReplicaCore core = super.core(config, identity, unused, usigs);
            boolean isMinBft = config.protocol() == Protocol.MINBFT;
            return new ReplicaCore(
                    core.id(),
                    isMinBft ? core.validator() : new MessageValidator(config, new PbftRules(config)),
                    isMinBft
                            ? new MinBftReplica(config, core.id(), core.sealer(), predicts)
                            : new PbftReplica(config, core.id(), core.sealer(), predicts, new PbftParts()),
                    core.service(),
                    core.sealer());
        }
    }

    /** Begins the epoch that its lifecycle has entered. */
    private void enter() {
        ReplicaCore core = lifecycle.current().core();
        sealer = core.sealer();
        validator = core.validator();
        protocol = core.protocol();
        viewTimer = null;
        effects = new EffectQueue(lifecycle, this::await, this::carryOut);
        begin(lifecycle.takeFirstEvent());
    }

    /** The configuration that it is in. */
    ClusterConfig config() {
        return lifecycle.membership().config();
    }

    private void begin(Event.Recovered first) {
        service.startOver();
        handle(first);
        starts++;
        handle(new Event.Started(
                Digest.sha256(Steps.bytes("start " + starts + " of " + number)).toBytes()));
    }

    ProtocolStatus status() {
        return protocol.status();
    }

    // --- what happens to it

    void handle(Event event) {
        effects.add(protocol.handle(event));
        effects.apply();
    }

    /** A status interval has passed. */
    void tick() {
        TimerId waiting = viewTimer;
        if (waiting != null && --ticksLeft <= 0) {
            viewTimer = null;
            handle(new Event.TimerFired(waiting));
        }
        handle(new Event.TimerFired(new TimerId(TimerId.Kind.STATUS, View.ZERO)));
    }

    /** Whether its validator lets a message pass. */
    boolean accepts(Peer from, Verified<? extends Message> message) {
        return validator.validate(message.frame(), from) instanceof Validation.Accepted;
    }

    /** A message has arrived. If its sender is in an epoch that is over, it is told so. */
    void receive(Peer from, Verified<? extends Message> message) {
        Validation validation = validator.validate(message.frame(), from);
        if (validation instanceof Validation.Accepted accepted) {
            handle(new Event.Received(accepted.message()));
        } else if (validation instanceof Validation.Rejected rejected) {
            if (rejected.reason() != RejectionReason.WRONG_EPOCH) {
                throw new AssertionError(number + " refuses " + message + " of " + from + ": " + rejected);
            }
            lifecycle
                    .membership()
                    .handovers()
                    .answerTo(message.frame())
                    .ifPresent(news -> cluster.tell(number, from, news));
        }
    }

    // --- what it does

    private void await(EffectQueue.StoreAction action, Runnable then) {
        try {
            action.run();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        then.run();
    }

    private void keep(SequenceNumber at, StateImage image) {
        await(() -> lifecycle.keep(at, image), () -> {});
    }

    private void carryOut(Effect effect) {
        if (effect instanceof Effect.Broadcast broadcast) {
            cluster.broadcast(number, broadcast.message());
        } else if (effect instanceof Effect.Send send) {
            cluster.send(number, send.to(), corrupted(send.message()));
        } else if (effect instanceof Effect.SendToClient answer) {
            cluster.answer(number, answer.reply().message());
        } else if (effect instanceof Effect.Read) {
            cluster.reads().add(number);
        } else if (effect instanceof Effect.ForService work) {
            service.carryOut(work);
        } else if (effect instanceof Effect.StartTimer start && start.timer().kind() == TimerId.Kind.VIEW) {
            viewTimer = start.timer();
            ticksLeft = start.delay().dividedBy(config().limits().period(Limit.STATUS_INTERVAL));
        } else if (effect instanceof Effect.StopTimer) {
            viewTimer = null;
        } else if (effect instanceof Effect.RenewUsig renew) {
            await(() -> handle(lifecycle.renew(renew)), () -> {});
        } else if (effect instanceof Effect.EndEpoch end) {
            await(() -> lifecycle.nextEpoch(end), () -> cluster.ended(number, end.handover()));
            enter();
        } else if (effect instanceof Effect.Report report) {
            cluster.report(report.notice());
        } else if (effect instanceof Effect.Halt halt) {
            throw new AssertionError("replica " + number + " halts: " + halt.reason());
        }
    }

    private Verified<? extends Message> corrupted(Verified<? extends Message> message) {
        return corrupts && message.message() instanceof StatePart part
                ? sealer.seal(new StatePart(part.replica(), part.sequenceNumber(), part.part(), Steps.bytes("corrupt")))
                : message;
    }
}
