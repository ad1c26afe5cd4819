package dev.quorate.core.driver;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.message.ClientMessage;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.runtime.Handovers;
import dev.quorate.core.runtime.Platform;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A whole transport in one thread: the example of {@code docs/build/transport.md}. Frames arrive in the order of their sending. */
final class MemoryCluster {
    private final Deque<Runnable> underWay = new ArrayDeque<>();
    private final Map<ReplicaId, Machine> replicas = new TreeMap<>();
    private final Map<ClientId, Client> clients = new TreeMap<>();
    private long clockMillis = 1_800_000_000_000L;

    ReplicaDriver start(ReplicaSetup setup) throws IOException {
        Machine machine = new Machine(ReplicaLifecycle.open(setup, Platform.PRODUCTION));
        machine.driver.connect();
        machine.driver.begin();
        return machine.driver;
    }

    ClientDriver connect(ClusterConfig config, Identity key, Consumer<ClientEffect> outcomes) {
        Client client = new Client(config, key, outcomes);
        clients.put(client.driver.core().id(), client);
        client.connect();
        return client.driver;
    }

    /** The configuration that replica 0 is in. */
    ClusterConfig config() {
        return replicas.get(new ReplicaId(0)).rounds.epoch().membership().config();
    }

    /** Lets time pass. Nothing else takes any. */
    void run(Duration time) {
        for (long end = clockMillis + time.toMillis(); clockMillis < end; clockMillis++) {
            clients.values().forEach(client -> client.driver.fireTimers());
            if (clockMillis % ReplicaDriver.TICK_PERIOD.toMillis() == 0) {
                replicas.values().forEach(machine -> machine.driver.tick());
            }
            do {
                while (!underWay.isEmpty()) {
                    underWay.remove().run();
                }
                List.copyOf(replicas.values()).forEach(machine -> machine.driver.runRound());
            } while (!underWay.isEmpty() || replicas.values().stream().anyMatch(Machine::isBusy));
        }
    }

    private void send(Peer from, Peer to, Bytes frame) {
        underWay.add(() -> {
            if (to instanceof Peer.OfReplica replica && replicas.containsKey(replica.id())) {
                replicas.get(replica.id()).receive(from, frame);
            } else if (to instanceof Peer.OfClient client && clients.containsKey(client.id())) {
                clients.get(client.id()).receive(from, frame);
            }
        });
    }

    private final class Machine extends MemoryHost implements Network {
        private final ReplicaDriver driver;
        private final Map<Peer, Inbox> inboxes = new HashMap<>();
        private Rounds rounds;
        private Peer self;
        private List<ReplicaId> others;

        private Machine(ReplicaLifecycle lifecycle) {
            super(lifecycle.membership().self().toString(), () -> clockMillis);
            driver = new ReplicaDriver(lifecycle, this, ReplicaObserver.NONE);
        }

        private boolean isBusy() {
            return driver.isRunning() && driver.hasWork();
        }

        @Override
        public Network enter(Rounds next) {
            ReplicaId id = next.epoch().membership().self();
            rounds = next;
            self = new Peer.OfReplica(id);
            others = next.epoch().membership().config().replicas().stream()
                    .map(ClusterConfig.ReplicaInfo::id)
                    .filter(other -> !other.equals(id))
                    .toList();
            inboxes.clear();
            replicas.values().remove(this);
            replicas.put(id, this);
            replicas.values().stream().filter(other -> other != this).forEach(other -> {
                greet(other);
                other.greet(this);
            });
            return this;
        }

        private void greet(Machine other) {
            rounds.greeting().ifPresent(frame -> MemoryCluster.this.send(self, other.self, frame));
        }

        private void receive(Peer from, Bytes frame) {
            inboxes.computeIfAbsent(from, peer -> rounds.inbox(new Link(self, peer)))
                    .receive(frame);
        }

        @Override
        public void send(ReplicaId to, Verified<? extends Message> message) {
            MemoryCluster.this.send(self, new Peer.OfReplica(to), message.frame());
        }

        @Override
        public void broadcast(Verified<? extends Message> message) {
            others.forEach(other -> send(other, message));
        }

        @Override
        public void sendToClient(ClientId to, long session, Verified<? extends Message> message) {
            MemoryCluster.this.send(self, new Peer.OfClient(to), message.frame());
        }

        @Override
        public void sendToClients(Verified<? extends Message> message) {
            clients.keySet().forEach(client -> sendToClient(client, 0, message));
        }

        @Override
        public Figures figures() {
            return new Figures(others);
        }
    }

    private final class Link implements Inbox.Channel {
        private final Peer self;
        private final Peer peer;

        private Link(Peer self, Peer peer) {
            this.self = self;
            this.peer = peer;
        }

        @Override
        public Peer peer() {
            return peer;
        }

        @Override
        public void answer(Bytes frame) {
            send(self, peer, frame);
        }
    }

    /** A client with one session. */
    private final class Client implements ClientHost {
        private static final long SESSION = 1;

        private final Identity key;
        private final Consumer<ClientEffect> outcomes;
        private final ClientDriver driver;
        private ClusterConfig config;

        private Client(ClusterConfig config, Identity key, Consumer<ClientEffect> outcomes) {
            this.config = config;
            this.key = key;
            this.outcomes = outcomes;
            driver = new ClientDriver(ClientCore.create(config, key, SESSION), this);
        }

        private void receive(Peer from, Bytes frame) {
            if (driver.validate(frame, from) instanceof Validation.Accepted accepted) {
                driver.take(accepted.message());
            }
        }

        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(clockMillis);
        }

        @Override
        public void wakeAt(long nanos) {
            // Its timers are checked in every millisecond.
        }

        @Override
        public void send(ReplicaId to, Verified<? extends ClientMessage> message) {
            MemoryCluster.this.send(new Peer.OfClient(driver.core().id()), new Peer.OfReplica(to), message.frame());
        }

        @Override
        public void sendToAll(Verified<? extends ClientMessage> message) {
            config.replicas().forEach(replica -> send(replica.id(), message));
        }

        @Override
        public void deliver(ClientEffect outcome) {
            outcomes.accept(outcome);
        }

        @Override
        public Optional<Next> leave(Verified<Handover> handover) {
            config = Handovers.next(config, handover.message());
            return config.clients().stream()
                    .filter(client -> client.id().equals(driver.core().id()))
                    .findFirst()
                    .map(admitted -> new Next(config, ClientCore.create(config, key, SESSION)));
        }

        @Override
        public void connect() {
            config.replicas().forEach(replica -> driver.connected(replica.id()));
        }
    }
}
