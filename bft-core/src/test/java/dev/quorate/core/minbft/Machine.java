package dev.quorate.core.minbft;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Result;
import dev.quorate.core.runtime.Membership;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.core.wire.Drafts;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.IssuedUi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A correct replica with its store, its USIG, and a service that lists what it has executed. */
final class Machine {
    final ReplicaId id;
    private final Cluster cluster;
    private TestUsigs.Counter usig;
    private Membership membership;
    private MessageValidator validator;
    private MinBftReplica replica;

    private List<Effect.Persist> records = new ArrayList<>();
    private NavigableMap<SequenceNumber, StateImage> states = new TreeMap<>();
    /** Whether the store has all that binds the replica. */
    private boolean remembers = true;

    private boolean putBack;

    /** The UI that the USIG has made, and the replica has not got. */
    private Optional<IssuedUi> underWay = Optional.empty();

    private final Map<TimerId, Long> timers = new LinkedHashMap<>();
    private final Deque<Event> events = new ArrayDeque<>();
    private boolean handling;
    /** What takes for ever, until it is released. */
    private final Set<Class<? extends Event>> slow = new HashSet<>();

    private final Deque<Event> held = new ArrayDeque<>();
    private int lives;

    /** What its service answers to every operation. */
    Bytes result = Bytes.EMPTY;

    /** How long its USIG says that each UI took. */
    Duration uiTime = Duration.ZERO;

    final List<String> executed = new ArrayList<>();
    final List<Notice> notices = new ArrayList<>();
    /** What it has sent, to one or to all. */
    final List<Verified<? extends Message>> sent = new ArrayList<>();

    Machine(Cluster cluster, int id) {
        this.cluster = cluster;
        this.id = new ReplicaId(id);
        this.usig = TestUsigs.of(id).durable();
        this.membership = Membership.of(cluster.first, this.id);
    }

    MinBftReplica replica() {
        return replica;
    }

    ClusterConfig config() {
        return membership.config();
    }

    /** Whether it knows what it said. */
    boolean remembers() {
        return remembers;
    }

    /** Whether its USIG may have given one counter to two messages. */
    boolean isPutBack() {
        return putBack;
    }

    /** How many records there are in its store. */
    int records() {
        return records.size();
    }

    long drafts() {
        return records.stream()
                .filter(record -> Drafts.isDraft(record.record()))
                .count();
    }

    long storedBytes() {
        return records.stream().mapToLong(record -> record.record().length()).sum();
    }

    // --- its lives

    void start() {
        begin(new Event.Recovered(new TreeMap<>(), List.of(), false, true));
    }

    /** It crashes, and goes on with what is in its store. */
    void restart() {
        handling = false; // It may have halted.
        underWay.filter(any -> remembers).ifPresent(this::completeDraft);
        underWay = Optional.empty();
        List<Verified<? extends Message>> kept = new ArrayList<>();
        records.stream()
                .map(Effect.Persist::record)
                .filter(record -> !Drafts.isDraft(record))
                .forEach(record -> kept.add(accepted(record)));
        begin(new Event.Recovered(states, kept, !remembers, false));
    }

    private void completeDraft(IssuedUi issued) {
        Effect.Persist draft = records.stream()
                .filter(record -> Drafts.digestOf(record.record()).equals(Optional.of(issued.message())))
                .findFirst()
                .orElseThrow(() -> new AssertionError(id + " has a counter without its message"));
        records.add(new Effect.Persist(
                draft.sequenceNumber().plus(2L * Cluster.WINDOW), Drafts.complete(draft.record(), issued.ui())));
    }

    /** It loses its store, and its USIG goes on; it starts with the first configuration. */
    void forget() {
        records.clear();
        states.clear();
        remembers = false;
        membership = Membership.of(cluster.first, id);
        restart();
    }

    /** Somebody else uses its USIG once. */
    void loseOneMessage() {
        usig.createUi(Digest.sha256());
    }

    /** Makes a backup. The result puts that in place of store and USIG, and starts the replica. */
    Runnable backup() {
        List<Effect.Persist> oldRecords = List.copyOf(records);
        NavigableMap<SequenceNumber, StateImage> oldStates = new TreeMap<>(states);
        TestUsigs.Counter oldUsig = usig.copy();
        return () -> {
            records = new ArrayList<>(oldRecords);
            states = new TreeMap<>(oldStates);
            usig = oldUsig;
            putBack = true;
            restart();
        };
    }

    private void begin(Event.Recovered memory) {
        ClusterConfig config = membership.config();
        validator = validator(config);
        replica = new MinBftReplica(config, id, cluster.keys.sealer(config, id.value(), usig), false, cluster.rules);
        timers.clear();
        events.clear();
        held.clear();
        executed.clear();
        lives++;
        byte[] secret = ("life " + lives + " of " + id).getBytes(StandardCharsets.UTF_8);
        events.add(memory);
        events.add(new Event.Started(Digest.sha256(secret).toBytes()));
        on(new Event.ClockRead(cluster.clock()));
    }

    /** Made from this replica's own configuration, which a faulty replica may try to make differ from that of others. */
    private MessageValidator validator(ClusterConfig config) {
        UsigConfig usigs = config.usig().orElseThrow();
        return new MessageValidator(
                config,
                new MinBftRules(config, cluster.rules),
                (of, message, ui) ->
                        ui.epoch() == usigs.identity(of).epoch() && TestUsigs.VERIFIER.verify(of, message, ui));
    }

    // --- what happens to it

    /** Bytes arrive. */
    Validation receive(Bytes frame, int from) {
        membership.handovers().answerTo(frame).ifPresent(news -> cluster.send(id.value(), from, news));
        Validation validation = validator.validate(frame, new Peer.OfReplica(new ReplicaId(from)));
        if (validation instanceof Validation.Accepted accepted) {
            on(new Event.Received(accepted.message()));
        }
        return validation;
    }

    private Verified<? extends Message> accepted(Bytes frame) {
        return ((Validation.Accepted) validator.validate(frame, new Peer.OfReplica(id))).message();
    }

    void on(Event event) {
        events.add(event);
        if (handling) {
            return;
        }
        handling = true;
        while (!events.isEmpty()) {
            Event next = events.remove();
            if (next instanceof Event.SnapshotTaken taken) {
                states.put(taken.sequenceNumber(), taken.image());
            } else if (next instanceof Event.Certified) {
                underWay = Optional.empty();
            }
            replica.handle(next).forEach(this::carryOut);
        }
        handling = false;
    }

    void fireTimers() {
        List<TimerId> due = timers.entrySet().stream()
                .filter(timer -> timer.getValue() <= cluster.clock())
                .map(Map.Entry::getKey)
                .toList();
        on(new Event.ClockRead(cluster.clock()));
        due.forEach(timer -> {
            timers.remove(timer);
            on(new Event.TimerFired(timer));
        });
    }

    /** From now on something takes for ever: its service, its disk. */
    void hold(Class<? extends Event> what) {
        slow.add(what);
    }

    void release() {
        slow.clear();
        while (!held.isEmpty()) {
            on(held.remove());
        }
    }

    /** Its USIG keeps the UI that it is making, while all else goes on. The result is that UI. */
    Event stallUsig() {
        Event ui = held.remove();
        release();
        return ui;
    }

    /** The first thing that took for ever is done. */
    void doNext() {
        if (!held.isEmpty()) {
            on(held.remove());
        }
    }

    /** What it wanted is done, in the order in which it wanted it; but it may go on while a state is being written. */
    private void done(Event event) {
        boolean isOfStates = event instanceof Event.SnapshotTaken || event instanceof Event.StateInstalled;
        boolean waits = slow.contains(event.getClass())
                || held.stream().anyMatch(before -> isOfStates || !(before instanceof Event.SnapshotTaken));
        (waits ? held : events).add(event);
    }

    // --- what it wants

    private void carryOut(Effect effect) {
        if (effect instanceof Effect.Broadcast broadcast) {
            sent.add(broadcast.message());
            cluster.broadcast(id.value(), broadcast.message().frame());
        } else if (effect instanceof Effect.Send send) {
            sent.add(send.message());
            cluster.send(id.value(), send.to().value(), send.message().frame());
        } else if (effect instanceof Effect.Persist record) {
            records.add(record);
        } else if (effect instanceof Effect.Discard discard) {
            records.removeIf(record -> record.sequenceNumber().compareTo(discard.stable()) < 0);
            while (states.size() > 1 && states.firstKey().compareTo(discard.stable()) < 0) {
                states.pollFirstEntry();
            }
        } else if (effect instanceof Effect.Certify wanted) {
            underWay = Optional.of(new IssuedUi(wanted.message(), usig.createUi(wanted.message())));
            done(new Event.Certified(underWay.get().ui(), uiTime));
        } else if (effect instanceof Effect.Execute execute) {
            List<String> operations =
                    execute.operations().stream().map(o -> o.asString()).toList();
            cluster.check(execute.sequenceNumber(), operations);
            executed.addAll(operations);
            done(new Event.Executed(
                    execute.sequenceNumber(),
                    operations.stream().map(o -> Result.ok(result)).toList()));
        } else if (effect instanceof Effect.TakeSnapshot snapshot) {
            Bytes state = Bytes.wrap(String.join(",", executed).getBytes(StandardCharsets.UTF_8));
            done(new Event.SnapshotTaken(snapshot.sequenceNumber(), TestImages.of(snapshot.bookkeeping(), state)));
        } else if (effect instanceof Effect.InstallState install) {
            install(install);
        } else if (effect instanceof Effect.StartTimer start) {
            timers.put(start.timer(), cluster.clock() + start.delay().toMillis());
        } else if (effect instanceof Effect.StopTimer stop) {
            timers.remove(stop.timer());
        } else if (effect instanceof Effect.RenewUsig renew) {
            usig.renew(Math.max(renew.epoch(), usig.identity().epoch() + 1));
            done(new Event.UsigRenewed(usig.identity()));
        } else if (effect instanceof Effect.EndEpoch end) {
            cluster.broadcast(id.value(), end.handover().frame());
            membership = membership.after(end.handover());
            remembers |= !end.memory().amnesic();
            SequenceNumber neededUpTo = config().epoch().begin().plus(2L * Cluster.WINDOW);
            records.clear();
            end.memory().records().forEach(record -> records.add(new Effect.Persist(neededUpTo, record.frame())));
            begin(end.memory());
        } else if (effect instanceof Effect.Report report) {
            notices.add(report.notice());
            cluster.check(config().epoch(), report.notice());
        } else if (effect instanceof Effect.Halt halt) {
            throw new AssertionError(id + " halts: " + halt.reason());
        }
    }

    private void install(Effect.InstallState install) {
        executed.clear();
        try {
            String state = new String(install.image().service().readAllBytes(), StandardCharsets.UTF_8);
            executed.addAll(state.isEmpty() ? List.of() : List.of(state.split(",")));
        } catch (IOException e) {
            throw new UncheckedIOException("it is in memory", e);
        }
        states.put(install.sequenceNumber(), install.image());
        done(new Event.StateInstalled(install.sequenceNumber()));
    }
}
