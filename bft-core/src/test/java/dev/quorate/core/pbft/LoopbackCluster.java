package dev.quorate.core.pbft;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.driver.TestStore;
import dev.quorate.core.message.ClientMessage;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * All replicas of a cluster in one thread, with messages delivered first in, first out, each through the validator.
 * Whoever is cut off neither sends nor receives. A replica's "service" is the list of what it executed.
 */
public final class LoopbackCluster {
    /** The status intervals in which a loss is repaired: one for the replica's probe, one for its peer's, and one for the repeat. */
    public static final int REPAIR_TICKS = 3;

    private static final int MAX_DELIVERIES = 20_000;

    private record InFlight(int from, int to, Verified<? extends Message> message) {}

    private final ConfigAndKeys keys;
    private final List<LoopbackReplica> replicas = new ArrayList<>();
    private final Deque<InFlight> network = new ArrayDeque<>();
    private final TreeSet<Integer> cutOff = new TreeSet<>();
    private final Map<ClientId, Long> numbers = new HashMap<>();
    private Predicate<InFlight> lost = message -> false;
    /** How epochs have ended, by the frames that the replicas keep. */
    private final Map<Bytes, Verified<Handover>> handovers = new HashMap<>();

    private final long[] clocks;
    private long elapsedMillis;
    private final List<String> replies = new ArrayList<>();
    private final List<Integer> reads = new ArrayList<>();
    private final List<Notice> notices = new ArrayList<>();
    private final List<String> sent = new ArrayList<>();
    private IntConsumer entries = replica -> {};
    private BiConsumer<Integer, Message> listener = (from, message) -> {};

    /** An operation, and what was agreed on for it. */
    public record Agreed(String operation, long millis, long random, String prediction) {}

    public LoopbackCluster(ConfigAndKeys cluster) {
        this(cluster, false);
    }

    /** @param predicts whether the replicas' services predict: what {@link #predict} says */
    public LoopbackCluster(ConfigAndKeys keys, boolean predicts) {
        this.keys = keys;
        ClusterConfig config = keys.config();
        this.clocks = new long[config.n()];
        for (int i = 0; i < config.n(); i++) {
            replicas.add(new LoopbackReplica(this, keys, i, predicts));
        }
        replicas.forEach(replica -> replica.start(true));
    }

    // --- faults

    public void cutOff(int replica) {
        cutOff.add(replica);
    }

    public void heal(int replica) {
        cutOff.remove(replica);
    }

    /** Every part of a state that this replica sends is wrong. */
    public void corruptStateParts(int replica) {
        replicas.get(replica).corrupts = true;
    }

    /** The replica starts anew, with what is in its store. */
    public void restart(int replica) {
        begin(replica, false);
    }

    private void begin(int replica, boolean bootstrap) {
        network.removeIf(message -> message.to == replica);
        replicas.get(replica).start(bootstrap);
    }

    /**
     * Makes a backup of what is in a replica's store, and of its USIG.
     *
     * @return puts the backup in their place, and starts the replica with it
     */
    public Runnable backup(int replica) {
        LoopbackReplica original = replicas.get(replica);
        TestStore store = original.store.copy();
        TestUsigs.Counter usig = original.usig.copy();
        return () -> {
            original.store = store;
            original.usig = usig;
            restart(replica);
        };
    }

    /** What a replica is writing when it crashes gets to its store in part: all but the last records of that type. */
    public void loseLastRecords(int replica, MessageType type, int count) {
        replicas.get(replica)
                .store
                .loseLast(
                        count,
                        record -> Envelope.unverified(record)
                                .filter(envelope -> envelope.type() == type)
                                .isPresent());
    }

    /** The replica starts with an empty store, and is told that it never ran before. */
    public void startFirst(int replica) {
        replicas.get(replica).store = new TestStore();
        begin(replica, true);
    }

    /** The replica starts anew, knows that it has forgotten everything, and rejoins. */
    public void restartAmnesic(int replica) {
        replicas.get(replica).store = new TestStore();
        begin(replica, false);
    }

    /** The same, but its states are still there. */
    public void restartWithoutLog(int replica) {
        replicas.get(replica).store.damageLog();
        begin(replica, false);
    }

    /** The peers notice that the channel to {@code replica} broke. */
    public void disconnect(int replica) {
        cutOff(replica);
        for (int i = 0; i < replicas.size(); i++) {
            if (i != replica) {
                deliverDisconnect(i, replica);
            }
        }
    }

    /** Undoes {@link #disconnect}: the peers notice the new channels. */
    public void reconnect(int replica) {
        heal(replica);
        for (int i = 0; i < replicas.size(); i++) {
            if (i != replica) {
                deliverConnect(i, replica);
            }
        }
    }

    /** From now on the machine of this replica shows this time. */
    public void clock(int replica, long millis) {
        clocks[replica] = millis;
        replicas.get(replica).handle(new Event.ClockRead(millis));
    }

    /** What the service of each replica predicts from now on, and what they accept of each other. */
    public void predict(IntFunction<String> what, Predicate<String> acceptedIf) {
        for (int i = 0; i < replicas.size(); i++) {
            String prediction = what.apply(i);
            replicas.get(i).service.prediction = () -> prediction;
            replicas.get(i).service.acceptable = acceptedIf;
        }
    }

    /** From now on the service of this replica takes for ever to predict. */
    public void hesitate(int replica) {
        replicas.get(replica).service.hesitates = true;
    }

    /** The service of this replica has predicted at last. */
    public void predictAtLast(int replica) {
        replicas.get(replica).service.hesitates = false;
        replicas.get(replica).service.predict();
    }

    /** From now on the service of this replica takes for ever to restore a state. */
    public void restoreSlowly(int replica) {
        replicas.get(replica).service.restoresSlowly = true;
    }

    /** The service of this replica has restored its state at last. */
    public void restoreAtLast(int replica) {
        replicas.get(replica).service.restoresSlowly = false;
        replicas.get(replica).service.restore();
        run();
    }

    /** From now on each service is busy with a batch until {@link #finishOne}. */
    public void keepBusy() {
        replicas.forEach(replica -> replica.service.busy = true);
    }

    /** Whether the service of one replica stays busy with each batch from now on. */
    public void keepBusy(int replica, boolean busy) {
        replicas.get(replica).service.busy = busy;
    }

    /** The service of each replica finishes the batch that it is busy with, if there is one. */
    public void finishOne() {
        replicas.forEach(replica -> replica.service.finishOne());
        run();
    }

    /** Only {@code replica} notices that its channel to {@code peer} broke. */
    public void deliverDisconnect(int replica, int peer) {
        replicas.get(replica).handle(new Event.PeerDisconnected(new ReplicaId(peer)));
    }

    /** And that it is there again. */
    public void deliverConnect(int replica, int peer) {
        replicas.get(replica).handle(new Event.PeerConnected(new ReplicaId(peer)));
    }

    /** A replica is about to be closed. */
    public void prepareToStop(int replica) {
        replicas.get(replica).handle(new Event.Stopping());
        run();
    }

    public interface Loss {
        boolean loses(int from, int to, Message message);
    }

    public void lose(Loss loss) {
        lost = m -> loss.loses(m.from, m.to, m.message.message());
    }

    // --- what happens

    /** The client's next request reaches these replicas. It is in the newest epoch that one of them is in. */
    public void request(int client, String operation, int... to) {
        request(client, Steps.bytes(operation), Request.Kind.OPERATION, to);
    }

    /** The client's next request is a change of the configuration, which some replicas have signed as administrators. */
    public void change(int client, SignedChange change, int... to) {
        request(client, change.encode(), Request.Kind.CHANGE, to);
    }

    /** A client asks for a checkpoint, as it does for a proof. */
    public void requestCheckpoint(int client, int... to) {
        request(client, Bytes.EMPTY, Request.Kind.CHECKPOINT, to);
    }

    private void request(int client, Bytes operation, Request.Kind kind, int... to) {
        ClientId id = new ClientId(client);
        long number = numbers.merge(id, 1L, Long::sum);
        ClusterConfig newest = IntStream.of(to)
                .mapToObj(this::config)
                .reduce((one, other) ->
                        Epoch.isBefore(one.epoch().code(), other.epoch().code()) ? other : one)
                .orElseThrow();
        Verified<Request> request =
                keys.in(newest).clientSealer(client).seal(new Request(new RequestId(id, 1, number), operation, kind));
        for (int replica : to) {
            if (!cutOff.contains(replica) && epoch(replica).equals(newest.epoch())) {
                replicas.get(replica).handle(new Event.Received(request));
            }
        }
    }

    /** The client sends its last request once more. */
    public void requestAgain(int client, String operation, int... to) {
        numbers.merge(new ClientId(client), -1L, Long::sum);
        request(client, operation, to);
    }

    /** Status intervals pass. */
    public void tick(int times) {
        for (int t = 0; t < times; t++) {
            elapsedMillis += config(0).limits().get(Limit.STATUS_INTERVAL);
            replicas.forEach(LoopbackReplica::fireTimers);
            run();
        }
    }

    /** Also before its time. */
    public void viewTimer(int replica, View of) {
        replicas.get(replica).handle(new Event.TimerFired(new TimerId(TimerId.Kind.VIEW, of)));
        run();
    }

    /** What its sender, or whoever has its key, sends to one replica. */
    public void deliver(int to, Verified<? extends Message> message) {
        Peer from = message.message() instanceof ClientMessage request
                ? new Peer.OfClient(request.client())
                : new Peer.OfReplica(((ReplicaMessage) message.message()).replica());
        replicas.get(to).deliver(from, message);
    }

    /** A replica passes a request on to another. */
    public void forward(int from, int to, Verified<Request> request) {
        replicas.get(to).deliver(new Peer.OfReplica(new ReplicaId(from)), request);
    }

    /** Every replica ends its round, so the primary proposes what waits. Nothing is delivered. */
    public void drain() {
        for (int i = 0; i < replicas.size(); i++) {
            replicas.get(i).handle(new Event.Drained(clocks[i]));
        }
    }

    /** Whether a replica would accept a message from its sender. Nothing is delivered. */
    public boolean accepts(int replica, Verified<? extends ReplicaMessage> message) {
        return replicas.get(replica)
                .accepts(new Peer.OfReplica(message.message().replica()), message);
    }

    /** The replica handles a message as it is, as if an earlier release had validated it. */
    public void deliverUnchecked(int to, Verified<? extends Message> message) {
        replicas.get(to).handle(new Event.Received(message));
    }

    /** Delivers until nothing is under way. */
    public void run() {
        for (int delivered = 0; ; delivered++) {
            if (delivered > MAX_DELIVERIES) {
                throw new IllegalStateException("the messages never come to an end");
            }
            InFlight next = network.poll();
            if (next == null) {
                drain();
                if (network.isEmpty()) {
                    return;
                }
            } else if (!cutOff.contains(next.from) && !cutOff.contains(next.to) && !lost.test(next)) {
                replicas.get(next.to).deliver(new Peer.OfReplica(new ReplicaId(next.from)), next.message);
            }
        }
    }

    // --- what the replicas do

    /** The time of their timers. */
    long elapsedMillis() {
        return elapsedMillis;
    }

    void send(int from, ReplicaId to, Verified<? extends Message> message) {
        network.add(new InFlight(from, to.value(), message));
    }

    void broadcast(int from, Verified<? extends Message> message) {
        if (message.message() instanceof Handover) {
            handovers.put(message.frame(), message.as(Handover.class));
        }
        listener.accept(from, message.message());
        sent.add(new ReplicaId(from) + " " + message.message().type());
        for (int to = 0; to < replicas.size(); to++) {
            if (to != from) {
                send(from, new ReplicaId(to), message);
            }
        }
    }

    /** A replica tells another one how its epoch has ended. */
    void tell(int from, Peer to, Bytes handover) {
        if (to instanceof Peer.OfReplica late) {
            send(from, late.id(), handovers.get(handover));
        }
    }

    void answer(int replica, Message answer) {
        if (answer instanceof Reply reply) {
            replies.add(replica + ":" + new String(reply.answer().value().toArray(), StandardCharsets.UTF_8));
        }
    }

    void entered(int replica) {
        entries.accept(replica);
    }

    void report(Notice notice) {
        notices.add(notice);
    }

    // --- what is seen

    /** From now on {@code to} is told at once what each replica says to all others. */
    public void listen(BiConsumer<Integer, Message> to) {
        listener = to;
    }

    /** From now on {@code to} is told when a replica has stored the epoch that it enters, and has done nothing in it. */
    public void listenForEntries(IntConsumer to) {
        entries = to;
    }

    /** Which replica has broadcast which types of messages since this was last asked. */
    public List<String> takeSent() {
        List<String> taken = sent.stream().distinct().toList();
        sent.clear();
        return taken;
    }

    /** How many records and states a replica has in its store. */
    public int stored(int replica) {
        return replicas.get(replica).store.size();
    }

    public List<String> executed(int replica) {
        return replicas.get(replica).service.executed;
    }

    public List<Agreed> agreed(int replica) {
        return replicas.get(replica).service.agreed;
    }

    public ProtocolStatus status(int replica) {
        return replicas.get(replica).status();
    }

    /** What seals whatever somebody with that replica's key says in an epoch that another one is in. */
    public Sealer sealer(int replica, int inEpochOf) {
        return keys.in(config(inEpochOf)).replicaSealer(replica);
    }

    /** The configuration that a replica is in. */
    public ClusterConfig config(int replica) {
        return replicas.get(replica).config();
    }

    public Epoch epoch(int replica) {
        return config(replica).epoch();
    }

    public SequenceNumber stable(int replica) {
        return status(replica).stable();
    }

    public List<String> replies() {
        return replies;
    }

    /** The replicas whose services were asked to read, in this order; they never answer. */
    public List<Integer> reads() {
        return reads;
    }

    public <N extends Notice> List<N> notices(Class<N> type) {
        return notices.stream().filter(type::isInstance).map(type::cast).toList();
    }
}
