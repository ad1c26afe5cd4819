package dev.quorate.core.minbft;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A cluster in one thread, in which messages arrive in the order in which they were sent. Some of its replicas are correct, and
 * whatever a test does to them, these must agree. The others do nothing by themselves: {@link History} has them speak. K = 4,
 * L = 8.
 */
final class Cluster {
    static final int INTERVAL = 4;
    static final int WINDOW = 8;
    /** What all clocks show at first. */
    static final long START = 1_800_000_000_000L;

    private static final long TICK = Limits.defaults().get(Limit.STATUS_INTERVAL);

    private static final int MAX_DELIVERIES = 20_000;

    private record InFlight(int from, int to, Bytes frame) {}

    /** What the network loses. */
    @FunctionalInterface
    interface Loss {
        boolean loses(int from, int to, MessageType type);
    }

    final Keys keys;
    final ClusterConfig first;
    final MinBftParts rules;

    private final Map<Integer, Machine> machines = new TreeMap<>();
    private final List<InFlight> network = new ArrayList<>();
    private final Set<Integer> cutOff = new TreeSet<>();
    private Loss loss = (from, to, type) -> false;
    /** Whose message is next; in the order in which they were sent if this is empty. */
    private Optional<Random> turns = Optional.empty();

    private long clock = START;
    private long requests;

    /** What is committed in each epoch, and what was executed: the same everywhere. */
    private final Map<Epoch, Map<SequenceNumber, Digest>> committed = new HashMap<>();

    private final Map<SequenceNumber, List<String>> executed = new HashMap<>();

    Cluster(MinBftParts rules, int replicas, Collection<Integer> correct) {
        this(rules, keys(Limits.defaults(), replicas), correct);
    }

    static Keys keys(Limits limits, int replicas) {
        Limits small = limits.with(Limit.CHECKPOINT_INTERVAL, INTERVAL).with(Limit.WINDOW, WINDOW);
        return new Keys(ConfigAndKeys.of(Protocol.MINBFT, replicas, 1, small));
    }

    Cluster(MinBftParts rules, Keys keys, Collection<Integer> correct) {
        this.rules = rules;
        this.keys = keys;
        this.first = keys.config();
        correct.forEach(id -> machines.put(id, new Machine(this, id)));
        machines.values().forEach(machine -> machine.start(true));
        run();
    }

    Machine machine(int id) {
        return machines.get(id);
    }

    Collection<Machine> machines() {
        return machines.values();
    }

    long clock() {
        return clock;
    }

    // --- the network

    void broadcast(int from, Bytes frame) {
        for (int to = 0; to < first.n(); to++) {
            if (to != from) {
                send(from, to, frame);
            }
        }
    }

    void send(int from, int to, Bytes frame) {
        if (machines.containsKey(to)) {
            network.add(new InFlight(from, to, frame));
        }
    }

    /** From now on nothing else is lost. */
    void lose(Loss what) {
        loss = what;
    }

    void cutOff(int replica) {
        cutOff.add(replica);
    }

    void heal(int replica) {
        cutOff.remove(replica);
    }

    private boolean isLost(InFlight message) {
        MessageType type = Envelope.unverified(message.frame).orElseThrow().type();
        return cutOff.contains(message.from)
                || cutOff.contains(message.to)
                || loss.loses(message.from, message.to, type);
    }

    /** Delivers until nothing is under way. */
    void run() {
        int delivered = 0;
        do {
            while (!network.isEmpty()) {
                if (++delivered > MAX_DELIVERIES) {
                    throw new IllegalStateException("the messages never come to an end: " + this);
                }
                InFlight next = next();
                if (!isLost(next)) {
                    deliver(next);
                }
            }
            drain();
        } while (!network.isEmpty());
    }

    /** From now on messages of different senders overtake each other. */
    void shuffle(Random random) {
        turns = Optional.of(random);
    }

    private InFlight next() {
        InFlight any =
                network.get(turns.map(random -> random.nextInt(network.size())).orElse(0));
        InFlight first = network.stream()
                .filter(message -> message.from == any.from && message.to == any.to)
                .findFirst()
                .orElseThrow();
        network.remove(first);
        return first;
    }

    /** Every replica ends its round. */
    void drain() {
        machines.values().forEach(machine -> machine.handle(new Event.Drained(clock)));
    }

    private void deliver(InFlight message) {
        Validation validation = machines.get(message.to).receive(message.frame, message.from);
        if (machines.containsKey(message.from)
                && validation instanceof Validation.Rejected rejected
                && rejected.reason() != RejectionReason.WRONG_EPOCH) {
            throw new AssertionError("a correct replica sent what is refused: " + validation);
        }
    }

    // --- what happens

    /** Everybody gets the client's next requests, one after the other. */
    void execute(int times) {
        for (int i = 0; i < times; i++) {
            request();
            run();
        }
    }

    /** Everybody gets the client's next request. */
    void request() {
        requests++;
        request(requests);
    }

    /** The client repeats what somebody has not executed. */
    void repeat() {
        int executedByAll = machines.values().stream()
                .mapToInt(machine -> machine.executed.size())
                .min()
                .orElseThrow();
        for (long number = executedByAll + 1L; number <= requests; number++) {
            request(number);
        }
        run();
    }

    private void request(long number) {
        Bytes operation = Bytes.wrap(("op" + number).getBytes(StandardCharsets.UTF_8));
        machines.values()
                .forEach(machine ->
                        machine.handle(new Event.Received(keys.request(machine.config(), number, operation))));
        drain();
    }

    /** Status intervals pass, and timers run out. */
    void tick(int times) {
        for (int i = 0; i < times; i++) {
            clock += TICK;
            machines.values().forEach(Machine::fireTimers);
            drain();
            run();
        }
    }

    /** Messages that arrive at once, each from its sender; refused ones are the test's fault. */
    void tell(int to, List<? extends Verified<? extends Message>> messages) {
        messages.forEach(message -> hand(to, message));
        run();
    }

    /** The same, but a primary proposes the first before it gets the second, and the second before any vote arrives. */
    void tellInTwoRounds(int to, Verified<? extends Message> first, Verified<? extends Message> second) {
        hand(to, first);
        drain();
        hand(to, second);
        drain();
        run();
    }

    private void hand(int to, Verified<? extends Message> message) {
        Validation validation =
                machines.get(to).receive(message.frame(), message.envelope().sender());
        if (validation instanceof Validation.Rejected) {
            throw new AssertionError(message + ": " + validation);
        }
    }

    // --- what must always be so

    void check(Epoch epoch, Notice notice) {
        if (notice instanceof Notice.Rejected rejected
                && rejected.reason() == RejectionReason.CONFLICTING
                && machines.containsKey(rejected.message().envelope().sender())
                && !machines.get(rejected.message().envelope().sender()).isPutBack()) {
            throw new AssertionError("a correct replica is taken for faulty: " + rejected.message());
        }
        if (notice instanceof Notice.Committed now) {
            Digest before = committed
                    .computeIfAbsent(epoch, any -> new HashMap<>())
                    .putIfAbsent(now.sequenceNumber(), now.digest());
            if (before != null && !before.equals(now.digest())) {
                throw new AssertionError("two batches are committed at " + now.sequenceNumber());
            }
        }
    }

    void check(SequenceNumber at, List<String> operations) {
        List<String> before = executed.putIfAbsent(at, operations);
        if (before != null && !before.equals(operations)) {
            throw new AssertionError("at " + at + " some execute " + before + ", and others " + operations);
        }
    }

    // --- what is seen

    /** How many operations the client has asked for. */
    int requests() {
        return (int) requests;
    }

    @Override
    public String toString() {
        StringBuilder all = new StringBuilder();
        machines.forEach(
                (id, machine) -> all.append(Arrays.asList(id, machine.status())).append('\n'));
        return all.toString();
    }
}
