package dev.quorate.core.driver;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.message.Message;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.runtime.TestPlatform;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.smr.Voting;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * One replica of a step test through its lives and epochs, on production's driver. It handles one event at a time. The test plays the
 * service, and alone decides when the replica reads its clock, and when a round is {@linkplain Event.Drained drained}.
 */
public abstract class SteppedReplica extends MemoryHost implements Network {
    public TestStore store = new TestStore();
    public TestUsigs.Counter usig;

    private final ClusterConfig given;
    private final Identity key;
    /** The events that the test has given, and that the protocol has yet to get. */
    private final Set<Event> fromTest = Collections.newSetFromMap(new IdentityHashMap<>());

    private final Map<Peer, Inbox> inboxes = new HashMap<>();
    private ReplicaLifecycle lifecycle;
    private ReplicaDriver driver;
    private Rounds rounds;
    private boolean isRunning;

    /** @param given the configuration with which it is started, like an old file */
    protected SteppedReplica(ClusterConfig given, int number, Identity key, LongSupplier clockMillis) {
        super("replica " + number, clockMillis);
        this.given = given;
        this.key = key;
        this.usig = TestUsigs.of(number);
    }

    // --- what a test cluster decides

    /** The parts for an epoch. {@code usual} are production's. */
    protected abstract ReplicaCore core(ClusterConfig config, ReplicaCore usual);

    /** A life or an epoch begins, and the service has no state. */
    protected abstract void startOver(Event.Recovered memory);

    /** Plays the service, which answers through {@link #handle}. */
    protected abstract void serve(Effect.ForService work);

    /** The USIG has answered. */
    protected void onUsig(Event answer) {
        handle(answer);
    }

    /** Tells a peer how its epoch has ended. */
    protected abstract void tell(Peer late, Bytes handover);

    // --- what happens to it

    /**
     * Starts with what is in its store.
     *
     * @param bootstrap whether an empty one means that it never ran before
     */
    public void start(boolean bootstrap) {
        run(Job.ENTER_EPOCH, () -> {
            lifecycle = new Steered().open(given, key, store, bootstrap);
            driver = new ReplicaDriver(lifecycle, this, ReplicaObserver.NONE, new PlayedService());
            driver.connect();
            return () -> runRounds(driver::begin);
        });
    }

    /** Has the protocol handle an event, and all that follows from it without the network. */
    public void handle(Event event) {
        fromTest.add(event);
        rounds.post(event);
        runRounds(() -> {});
    }

    public Validation receive(Peer from, Bytes frame) {
        Validation validation = inboxes.computeIfAbsent(from, this::inbox).receive(frame);
        runRounds(() -> {});
        return validation;
    }

    /** Fires the timers that are due by the cluster's clock. */
    public void fireTimers() {
        runRounds(driver::runRound);
    }

    private void runRounds(Runnable first) {
        if (isRunning) {
            return;
        }
        isRunning = true;
        try {
            first.run();
            while (driver.isRunning() && driver.hasWork()) {
                driver.runRound();
            }
        } finally {
            isRunning = false;
        }
    }

    /** Stores a state, as the service has to before it tells of it. */
    protected void keep(SequenceNumber at, StateImage image) {
        run(Job.KEEP_SNAPSHOT, () -> {
            lifecycle.keep(at, image);
            return () -> {};
        });
    }

    // --- what is seen

    /** Its parts in the epoch that it is in. */
    public ReplicaCore core() {
        return rounds.epoch().core();
    }

    public ClusterConfig config() {
        return lifecycle.membership().config();
    }

    public ProtocolStatus status() {
        return core().protocol().status();
    }

    public ReplicaHealth health() {
        return driver.health().health();
    }

    public ReplicaStatus reportedStatus() {
        return driver.recentStatus();
    }

    public void crossCheck() {
        runRounds(driver::crossCheck);
    }

    // --- the host

    @Override
    public int longestRound() {
        return 1;
    }

    @Override
    public Network enter(Rounds next) {
        rounds = next;
        inboxes.clear();
        fromTest.clear();
        return this;
    }

    @Override
    public void sendToClients(Verified<? extends Message> message) {
        // The tests' clients always know the epoch.
    }

    @Override
    public Figures figures() {
        return new Figures(rounds.epoch().membership().config().replicas().stream()
                .map(ClusterConfig.ReplicaInfo::id)
                .filter(peer -> !peer.equals(core().id()))
                .toList());
    }

    private Inbox inbox(Peer from) {
        return rounds.inbox(new Inbox.Channel() {
            @Override
            public Peer peer() {
                return from;
            }

            @Override
            public void answer(Bytes frame) {
                tell(from, frame);
            }
        });
    }

    private final class PlayedService extends ServiceSteps {
        private PlayedService() {
            super(lifecycle.current().core().service(), lifecycle::keep, SteppedReplica.this);
        }

        @Override
        public void carryOut(Effect.ForService effect, Consumer<Event> done) {
            serve(effect);
        }
    }

    private final class Steered extends TestPlatform {
        private Steered() {
            super(usig);
        }

        @Override
        public ReplicaCore core(
                ClusterConfig config, Identity identity, ReplicatedService unused, Optional<ReplicaUsig> usigs) {
            ReplicaCore core = SteppedReplica.this.core(config, super.core(config, identity, unused, usigs));
            return new ReplicaCore(
                    core.id(), core.validator(), new Filtered(core.protocol()), core.service(), core.sealer());
        }
    }

    /** Keeps those events from the protocol whose moment the test chooses. */
    private final class Filtered implements ReplicaProtocol {
        private final ReplicaProtocol protocol;

        private Filtered(ReplicaProtocol protocol) {
            this.protocol = protocol;
        }

        @Override
        public List<Effect> handle(Event event) {
            if (fromTest.remove(event)) {
                return protocol.handle(event);
            } else if (event instanceof Event.Recovered memory) {
                startOver(memory);
            } else if (event instanceof Event.Certified || event instanceof Event.UsigRenewed) {
                onUsig(event);
                return List.of();
            }
            return event instanceof Event.ClockRead || event instanceof Event.Drained
                    ? List.of()
                    : protocol.handle(event);
        }

        @Override
        public ProtocolStatus status() {
            return protocol.status();
        }

        @Override
        public Voting voting() {
            return protocol.voting();
        }
    }
}
