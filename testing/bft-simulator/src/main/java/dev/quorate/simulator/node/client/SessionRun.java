package dev.quorate.simulator.node.client;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.InvocationException;
import dev.quorate.core.MapChanges;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.driver.ClientDriver;
import dev.quorate.core.driver.ClientHost;
import dev.quorate.core.message.ClientMessage;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.core.proof.ReceiptChecker;
import dev.quorate.core.proof.Signers;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.runtime.Handovers;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.kernel.Scheduler;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Observation.Invoked.Order;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Situation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Hosts production's {@link ClientDriver} for one session of a correct client, and shows the checkers what it does. */
public final class SessionRun {
    private final World world;
    private final ClientId client;
    private final Peer peer;
    private final long session;
    private ClusterConfig config;
    private Places places;
    private final ClientDriver driver;
    private final Listener listener;
    private final Consumer<Observation> checkers;
    /** The machines whose channels have broken, as far as this client was told. Looked up only, never iterated over. */
    private final Set<Peer> lost = new HashSet<>();
    /** The request that each completed invocation had, until it is delivered. Looked up only. */
    private final Map<Long, RequestId> answered = new HashMap<>();
    /** The invocations that are none of the service: no part of the history that its checkers look at. */
    private final Set<Long> notForService = new HashSet<>();

    /** Bulk may wait for a turn, so requests need not leave in order. Looked up only. */
    private final Set<RequestId> submitted = new HashSet<>();

    private final List<ClientEvent.Submission> gathered = new ArrayList<>();
    private boolean gathers;
    private boolean closed;
    private boolean isAbandoned;

    /** Is told how invocations end. */
    public interface Listener {
        /** {@code result} is empty if the client gave up. */
        void ended(long ticket, Optional<Result> result);

        /** The client has given up. */
        default void failed(long ticket, InvocationException.Reason reason) {
            ended(ticket, Optional.empty());
        }

        /** The cluster no longer admits the client. */
        default void removed() {}

        /** A watch has ended with an answer. */
        default void watched(long ticket, MapChanges told) {}

        /** An INSPECTION or a BACKUP-PART has arrived, perhaps for another session. */
        default void answered(Message answer) {}
    }

    /** A new session; its id has to be higher than that of every earlier session of this client. */
    public SessionRun(World world, ClientId client, long session, Listener listener) {
        this(world, client, session, world.members().config(), world::show, listener);
    }

    /** A session of a client that may start from a later configuration. The checkers treat this client as faulty. */
    public static SessionRun unwatched(
            World world, ClientId client, long session, ClusterConfig config, Listener listener) {
        return new SessionRun(world, client, session, config, observation -> {}, listener);
    }

    private SessionRun(
            World world,
            ClientId client,
            long session,
            ClusterConfig config,
            Consumer<Observation> checkers,
            Listener listener) {
        this.world = world;
        this.checkers = checkers;
        this.client = client;
        this.peer = new Peer.OfClient(client);
        this.session = session;
        this.listener = listener;
        this.config = config;
        this.places = new Places(config);
        this.driver = new ClientDriver(newCore(), new Machine());
    }

    /** Spares the session its first request for the time, which would take the place of the call that a script is about. */
    public SessionRun knowingTheTime() {
        core().protocol().assumeAgreedTime(SimReplica.WALL_CLOCK_AT_START);
        return this;
    }

    private ClientCore newCore() {
        return world.cores().client(config, world.members().clients().get(client.value()), session);
    }

    public ClientCore core() {
        return driver.core();
    }

    public long session() {
        return session;
    }

    /** Asks for an operation; {@code ticket} names the invocation. */
    public void invoke(long ticket, Bytes operation) {
        invoke(ticket, operation, Request.Kind.OPERATION);
    }

    /** Asks for an operation, with or without a receipt. The listener and the checkers of results get the plain result. */
    public void invoke(long ticket, Bytes operation, Request.Kind kind) {
        checkers.accept(new Observation.Invoked(world.now(), client, session, ticket, operation));
        submit(new ClientEvent.Invoke(ticket, operation, kind));
    }

    private void submit(ClientEvent.Submission call) {
        if (gathers) {
            gathered.add(call);
        } else {
            handle(call);
        }
    }

    /** Hands the invocations that {@code calls} makes to the protocol together, so that one signature covers them. */
    void together(Runnable calls) {
        gathers = true;
        calls.run();
        gathers = false;
        flush();
    }

    private void flush() {
        if (!gathered.isEmpty()) {
            ClientEvent all = new ClientEvent.InvokeAll(List.copyOf(gathered));
            gathered.clear();
            handle(all);
        }
    }

    /** The channel to a machine stands again. */
    public void connected(Peer machine) {
        lost.remove(machine);
        tell(machine, driver::connected);
    }

    /** The channel to a machine has broken. */
    public void disconnected(Peer machine) {
        lost.add(machine);
        tell(machine, driver::disconnected);
    }

    private void tell(Peer machine, Consumer<ReplicaId> news) {
        if (places.memberAt(machine).orElse(null) instanceof Peer.OfReplica replica) {
            guard("news of " + machine, () -> news.accept(replica.id()));
        }
    }

    /** Asks for a reconfiguration, and ends when that is in effect; {@code ticket} names the invocation. */
    public void awaitChange(long ticket, SignedChange change) {
        notForService.add(ticket);
        guard(change, () -> driver.change(ticket, change));
    }

    /** Only orders a change, and ends with the replicas' answer; {@code ticket} names the invocation. */
    public void change(long ticket, Bytes change) {
        notForService.add(ticket);
        handle(new ClientEvent.Invoke(ticket, change, Request.Kind.CHANGE));
    }

    /** Asks the replicas to hold a checkpoint for a backup; {@code ticket} names the invocation. */
    public void orderBackup(long ticket, Bytes fingerprint) {
        flush();
        notForService.add(ticket);
        handle(new ClientEvent.Invoke(ticket, fingerprint, Request.Kind.CHECKPOINT));
    }

    /** Asks a replica for a part of that checkpoint. {@link Listener#answered} gets the answer. */
    public void fetchBackup(ReplicaId from, FetchBackup fetch) {
        world.network().send(new Packet(peer, core().sealer().seal(fetch).frame()), places.of(from));
    }

    /** Asks for a checkpoint, which needs no right; {@code ticket} names the invocation. */
    public void requestCheckpoint(long ticket) {
        flush();
        notForService.add(ticket);
        handle(new ClientEvent.Invoke(ticket, Bytes.EMPTY, Request.Kind.CHECKPOINT, true));
    }

    public void watch(ClientEvent.Watch watch) {
        notForService.add(watch.ticket());
        handle(watch);
    }

    /** Only {@code true-local-reads} judges it. */
    public void readLocally(ClientEvent.ReadLocally read) {
        notForService.add(read.ticket());
        handle(read);
    }

    public void cancelWatch(long ticket) {
        handle(new ClientEvent.CancelWatch(ticket));
    }

    /** The configuration that the client knows. */
    public ClusterConfig config() {
        return config;
    }

    /** Asks for an operation that only reads; {@code ticket} names the invocation. */
    public void read(long ticket, Bytes operation) {
        read(new ClientEvent.Read(ticket, operation));
    }

    void read(ClientEvent.Read read) {
        Order order = read.isIndependent() ? Order.NONE : Order.READ;
        checkers.accept(new Observation.Invoked(world.now(), client, session, read.ticket(), read.operation(), order));
        submit(read);
    }

    /** A packet arrives for this session, or for another one of the client. */
    public Validation validate(Packet packet) {
        return places.memberAt(packet.from())
                .map(sender -> driver.validate(packet.frame(), sender))
                .orElseGet(() -> new Validation.Rejected(RejectionReason.UNKNOWN_SENDER, "no member"));
    }

    /** A valid message has arrived, perhaps for another session. */
    public void take(Verified<? extends Message> message) {
        guard(message, () -> driver.take(message));
    }

    /** Both steps, for a client that has no other session. Returns the outcome of the first. */
    public Validation receive(Packet packet) {
        Validation validation = validate(packet);
        if (validation instanceof Validation.Accepted accepted) {
            take(accepted.message());
        }
        return validation;
    }

    /** The client forgets these invocations and the session: nobody will know how they ended. */
    void abandon(Iterable<Long> outstanding) {
        outstanding.forEach(this::giveUp);
        isAbandoned = true;
    }

    private void giveUp(long ticket) {
        if (!notForService.contains(ticket)) {
            checkers.accept(new Observation.GaveUp(world.now(), client, session, ticket));
        }
    }

    /** Whether it was closed, or the cluster no longer admits its client. */
    public boolean isClosed() {
        return closed;
    }

    /** Frees the session, as a client does that closes. The listener is told of {@code ticket} when that is over. */
    public void free(long ticket) {
        flush();
        notForService.add(ticket);
        handle(new ClientEvent.Close(ticket));
    }

    /** Nothing happens any more. */
    public void close() {
        closed = true;
        driver.close();
    }

    private void handle(ClientEvent event) {
        guard(event, () -> driver.handle(event));
    }

    private void guard(Object input, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            world.violated(Invariant.SURVIVES_INPUT.violated(client + " throws " + e + " when it handles " + input));
        }
    }

    /** What the driver runs on. */
    private final class Machine implements ClientHost {
        private Scheduler.Cancellable waking = () -> {};
        private boolean isBetweenEpochs;

        @Override
        public long nanoTime() {
            return world.now();
        }

        @Override
        public void wakeAt(long nanos) {
            waking.cancel();
            waking = world.scheduler().at(nanos, () -> guard("its timers", driver::fireTimers));
        }

        @Override
        public void handled(ClientEvent event, List<ClientEffect> effects) {
            checkers.accept(new Observation.ClientHandled(world.now(), client, session, config, event, effects));
            for (ClientEffect effect : effects) {
                if (effect instanceof ClientEffect.Send send) {
                    submitted(send.message());
                } else if (effect instanceof ClientEffect.SendToAll send) {
                    submitted(send.message());
                } else if (effect instanceof ClientEffect.Complete complete
                        && event instanceof ClientEvent.ReplyReceived received) {
                    answered.put(complete.ticket(), received.reply().message().request());
                }
            }
        }

        @Override
        public void send(ReplicaId to, Verified<? extends ClientMessage> message) {
            if (!isBetweenEpochs) {
                world.network().send(new Packet(peer, message.frame()), places.of(to));
            }
        }

        @Override
        public void sendToAll(Verified<? extends ClientMessage> message) {
            if (!isBetweenEpochs) {
                world.coverage().count("client sends to all");
                Packet packet = new Packet(peer, message.frame());
                places.all().forEach(replica -> world.network().send(packet, replica));
            }
        }

        @Override
        public void deliver(ClientEffect outcome) {
            if (isAbandoned) {
                return; // One event may end several invocations, and the listener has left after the first.
            }
            if (outcome instanceof ClientEffect.Complete complete
                    && complete.result().advisesRaise(config().versions())) {
                world.situations().reached(Situation.CALL_AWAITS_RAISE);
                giveUp(complete.ticket());
                listener.failed(complete.ticket(), InvocationException.Reason.REFUSED);
            } else if (outcome instanceof ClientEffect.Complete complete) {
                completed(complete.ticket(), complete.result());
            } else if (outcome instanceof ClientEffect.Receipted done) {
                receipted(done);
            } else if (outcome instanceof ClientEffect.Watched watched) {
                MapChanges told = watched.changes();
                if (told.hasGap()) {
                    world.situations().reached(Situation.WATCH_REPORTS_GAP);
                } else if (!told.changes().isEmpty()) {
                    world.situations().reached(Situation.WATCH_REPORTS_CHANGES);
                }
                listener.watched(watched.ticket(), told);
            } else if (outcome instanceof ClientEffect.Fail fail) {
                world.coverage().count("invocation fails: " + fail.reason());
                giveUp(fail.ticket());
                listener.failed(fail.ticket(), fail.reason());
            } else if (outcome instanceof ClientEffect.Contradicted contradicted) {
                world.note(Situation.CLIENT_CATCHES_LIAR, client, "finds " + contradicted.replica() + " faulty");
            }
        }

        @Override
        public void answered(Verified<? extends Message> answer) {
            listener.answered(answer.message());
        }

        @Override
        public Optional<Next> leave(Verified<Handover> handover) {
            if (!closed) {
                checkers.accept(new Observation.ClientFollowed(world.now(), client, config, handover));
            }
            config = Handovers.next(config, handover.message());
            places = new Places(config);
            if (config.clients().stream().noneMatch(other -> other.id().equals(client))) {
                world.note(Situation.CLIENT_REMOVED, client, "is not admitted any more");
                close();
                return Optional.empty();
            }
            world.note("client follows to another epoch", client, "goes on in " + config.epoch());
            isBetweenEpochs = true;
            return Optional.of(new Next(config, newCore()));
        }

        @Override
        public void removed() {
            listener.removed();
        }

        @Override
        public void connect() {
            isBetweenEpochs = false;
            places.all().stream().filter(machine -> !lost.contains(machine)).forEach(SessionRun.this::connected);
        }
    }

    private void receipted(ClientEffect.Receipted done) {
        world.situations().reached(Situation.RECEIPT);
        ClusterConfig first = world.members().config();
        try {
            if (!done.receipt().changes().isEmpty()
                    && !ReceiptChecker.check(
                                    done.receipt(), first, first.epoch().number(), Signers.of(first))
                            .needed()
                            .changes()
                            .isEmpty()) {
                world.situations().reached(Situation.RECEIPT_FOLLOWS_KEYS);
            }
        } catch (InvalidProofException e) {
            world.coverage().count("receipt lacks a change that its signers have missed");
        }
        answered.put(done.ticket(), done.request());
        completed(done.ticket(), Statement.decode(done.receipt().statement()).result());
    }

    private void completed(long ticket, Result result) {
        world.coverage().count("invocation completes: " + result.outcome());
        Optional<RequestId> request = Optional.ofNullable(answered.remove(ticket));
        if (!notForService.contains(ticket)) {
            checkers.accept(new Observation.Completed(world.now(), client, session, ticket, result, request));
        }
        listener.ended(ticket, Optional.of(result));
    }

    private void sentFor(MessageType answer, RequestId id, Message sent) {
        core().protocol()
                .ticketOf(answer, id)
                .ifPresent(ticket -> checkers.accept(new Observation.SentFor(world.now(), client, ticket, sent)));
    }

    private void submitted(Verified<? extends ClientMessage> sent) {
        if (sent.message() instanceof Read read) {
            sentFor(MessageType.READ_REPLY, read.id(), read);
        } else if (sent.message() instanceof Request message
                && !message.id().isQuestion()
                && submitted.add(message.id())) {
            if (!message.isForService()) {
                world.changes().add(message.id());
                checkers.accept(new Observation.SubmittedToReplicas(world.now(), message.id()));
            } else {
                sentFor(MessageType.REPLY, message.id(), message);
                checkers.accept(new Observation.Submitted(world.now(), message.id(), message.operation()));
            }
        }
    }
}
