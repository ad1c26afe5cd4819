package dev.quorate.core.minbft;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.driver.SteppedReplica;
import dev.quorate.core.driver.TestStore;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Result;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.core.wire.Drafts;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A correct replica with its store, its USIG, and a service that lists what it has executed. */
final class Machine extends SteppedReplica {
    final ReplicaId id;
    private final Cluster cluster;
    /** Whether the store has all that binds the replica. */
    private boolean remembers = true;

    private boolean putBack;
    /** What takes for ever, until it is released. */
    private final Set<Class<? extends Event>> slow = new HashSet<>();

    private final Deque<Event> held = new ArrayDeque<>();

    /** What its service answers to every operation. */
    Bytes result = Bytes.EMPTY;

    /** How long its USIG says that each UI took. */
    Duration uiTime = Duration.ZERO;

    final List<String> executed = new ArrayList<>();
    final List<Notice> notices = new ArrayList<>();
    /** What it has sent, to one or to all. */
    final List<Verified<? extends Message>> sent = new ArrayList<>();

    Machine(Cluster cluster, int id) {
        super(cluster.first, id, cluster.keys.replica(id), cluster::clock);
        this.cluster = cluster;
        this.id = new ReplicaId(id);
        usig.durable();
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
        return store.records().size();
    }

    long drafts() {
        return store.records().stream().filter(Drafts::isDraft).count();
    }

    long storedBytes() {
        return store.records().stream().mapToLong(Bytes::length).sum();
    }

    // --- its lives

    /** It crashes, and goes on with what is in its store. */
    void restart() {
        start(false);
    }

    /** It loses its store, and its USIG goes on; it starts with the first configuration. */
    void forget() {
        store = new TestStore();
        restart();
    }

    /** Somebody else uses its USIG once. */
    void loseOneMessage() {
        usig.createUi(Digest.sha256());
    }

    /** Makes a backup. The result puts that in place of store and USIG, and starts the replica. */
    Runnable backup() {
        TestStore oldStore = store.copy();
        TestUsigs.Counter oldUsig = usig.copy();
        return () -> {
            store = oldStore.copy();
            usig = oldUsig;
            putBack = true;
            restart();
        };
    }

    /** The validator is made from this replica's own configuration, which a faulty replica may try to make differ from that of others. */
    @Override
    protected ReplicaCore core(ClusterConfig config, ReplicaCore usual) {
        UsigConfig usigs = config.usig().orElseThrow();
        MessageValidator validator = new MessageValidator(
                config,
                new MinBftRules(config, cluster.rules),
                (of, message, ui) ->
                        ui.epoch() == usigs.identity(of).epoch() && TestUsigs.VERIFIER.verify(of, message, ui));
        MinBftReplica replica = new MinBftReplica(config, id, usual.sealer(), false, cluster.rules);
        return new ReplicaCore(id, validator, replica, usual.service(), usual.sealer());
    }

    @Override
    protected void startOver(Event.Recovered memory) {
        remembers = !memory.hasLostStore();
        held.clear();
        executed.clear();
        handle(new Event.ClockRead(cluster.clock()));
    }

    // --- what happens to it

    /** Bytes arrive. */
    Validation receive(Bytes frame, int from) {
        return receive(new Peer.OfReplica(new ReplicaId(from)), frame);
    }

    @Override
    public void handle(Event event) {
        if (event instanceof Event.SnapshotTaken taken) {
            keep(taken.sequenceNumber(), taken.image());
        }
        super.handle(event);
    }

    @Override
    public void fireTimers() {
        handle(new Event.ClockRead(cluster.clock()));
        super.fireTimers();
    }

    /** From now on something takes for ever: its service, its disk. */
    void hold(Class<? extends Event> what) {
        slow.add(what);
    }

    void release() {
        slow.clear();
        while (!held.isEmpty()) {
            handle(held.remove());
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
            handle(held.remove());
        }
    }

    /** What it wanted is done, in the order in which it wanted it; but it may go on while a state is being written. */
    private void done(Event event) {
        boolean isOfStates = event instanceof Event.SnapshotTaken || event instanceof Event.StateInstalled;
        boolean waits = slow.contains(event.getClass())
                || held.stream().anyMatch(before -> isOfStates || !(before instanceof Event.SnapshotTaken));
        if (waits) {
            held.add(event);
        } else {
            handle(event);
        }
    }

    // --- what it wants

    @Override
    public void send(ReplicaId to, Verified<? extends Message> message) {
        sent.add(message);
        cluster.send(id.value(), to.value(), message.frame());
    }

    @Override
    public void broadcast(Verified<? extends Message> message) {
        sent.add(message);
        cluster.broadcast(id.value(), message.frame());
    }

    @Override
    public void sendToClient(ClientId to, long session, Verified<? extends Message> message) {
        // The cluster's client does not wait for results.
    }

    @Override
    protected void tell(Peer late, Bytes handover) {
        cluster.send(id.value(), ((Peer.OfReplica) late).id().value(), handover);
    }

    @Override
    public void report(Notice notice) {
        notices.add(notice);
        cluster.check(config().epoch(), notice);
    }

    @Override
    protected void onUsig(Event answer) {
        done(answer instanceof Event.Certified certified ? new Event.Certified(certified.ui(), uiTime) : answer);
    }

    @Override
    protected void serve(Effect.ForService work) {
        if (work instanceof Effect.Execute execute) {
            List<String> operations =
                    execute.operations().stream().map(o -> o.asString()).toList();
            cluster.check(execute.sequenceNumber(), operations);
            executed.addAll(operations);
            done(new Event.Executed(
                    execute.sequenceNumber(),
                    operations.stream().map(o -> Result.ok(result)).toList()));
        } else if (work instanceof Effect.TakeSnapshot snapshot) {
            Bytes state = Bytes.wrap(String.join(",", executed).getBytes(StandardCharsets.UTF_8));
            done(new Event.SnapshotTaken(snapshot.sequenceNumber(), TestImages.of(snapshot.bookkeeping(), state)));
        } else if (work instanceof Effect.InstallState install) {
            install(install);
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
        keep(install.sequenceNumber(), install.image());
        done(new Event.StateInstalled(install.sequenceNumber()));
    }
}
