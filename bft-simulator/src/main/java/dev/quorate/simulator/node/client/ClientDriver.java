package dev.quorate.simulator.node.client;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.MapChanges;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.message.ClientMessage;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.runtime.Handovers;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.check.Invariant;
import dev.quorate.simulator.check.Observation;
import dev.quorate.simulator.kernel.Scheduler;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.node.Places;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.situation.Situation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Drives the production state machine of one session of a correct client. */
public final class ClientDriver {
    private final World world;
    private final ClientId client;
    private final Peer peer;
    private final long session;
    private ClusterConfig config;
    private Places places;
    private ClientCore core;
    private final Listener listener;
    /** Looked up only, never iterated over. */
    private final Map<ClientTimer, Scheduler.Cancellable> timers = new HashMap<>();

    /** The invocations that are none of the service: no part of the history that its checkers look at. */
    private final Set<Long> notForService = new HashSet<>();

    private Optional<RequestId> lastSubmitted = Optional.empty();
    private final List<ClientEvent.Invoke> gathered = new ArrayList<>();
    private boolean gathers;
    private boolean closed;

    /** Is told how invocations end. */
    public interface Listener {
        /** {@code result} is empty if the client gave up. */
        void ended(long ticket, Optional<Result> result);

        /** A watch has ended with an answer. */
        default void watched(long ticket, MapChanges told) {}
    }

    /** A new session; its id has to be higher than that of every earlier session of this client. */
    public ClientDriver(World world, ClientId client, long session, Listener listener) {
        this.world = world;
        this.client = client;
        this.peer = new Peer.OfClient(client);
        this.session = session;
        this.listener = listener;
        this.config = world.members().config();
        this.places = new Places(config);
        this.core = newCore();
    }

    private ClientCore newCore() {
        return world.cores().client(config, world.members().clients().get(client.value()), session);
    }

    public ClientCore core() {
        return core;
    }

    public long session() {
        return session;
    }

    /** Asks for an operation; {@code ticket} names the invocation. */
    public void invoke(long ticket, Bytes operation) {
        world.show(new Observation.Invoked(world.now(), client, session, ticket, operation));
        if (gathers) {
            gathered.add(new ClientEvent.Invoke(ticket, operation));
        } else {
            handle(new ClientEvent.Invoke(ticket, operation));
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

    /** Tells the protocol about its connection to a machine, if that is a replica which it knows. */
    public void tell(Peer machine, Function<ReplicaId, ClientEvent> news) {
        if (places.memberAt(machine).orElse(null) instanceof Peer.OfReplica replica) {
            handle(news.apply(replica.id()));
        }
    }

    /**
     * Asks for a change of the configuration; {@code ticket} names the invocation.
     */
    public void change(long ticket, Bytes change) {
        notForService.add(ticket);
        handle(new ClientEvent.Invoke(ticket, change, Request.Kind.CHANGE));
    }

    /** Asks for a proof; {@code ticket} names the invocation. */
    public void prove(long ticket, ProofQuery query) {
        flush();
        notForService.add(ticket);
        handle(new ClientEvent.Prove(ticket, query, Optional.empty()));
    }

    void watch(ClientEvent.Watch watch) {
        notForService.add(watch.ticket());
        handle(watch);
    }

    void cancelWatch(long ticket) {
        handle(new ClientEvent.CancelWatch(ticket));
    }

    /** The configuration that the client knows. */
    public ClusterConfig config() {
        return config;
    }

    /** Asks for an operation that only reads; {@code ticket} names the invocation. */
    public void read(long ticket, Bytes operation) {
        flush();
        world.show(new Observation.Invoked(world.now(), client, session, ticket, operation));
        handle(new ClientEvent.Read(ticket, operation));
    }

    /** A valid message arrived, perhaps for another session. */
    public void take(Verified<? extends Message> message) {
        switch (message.message().type()) {
            case REPLY -> receive(message.as(Reply.class));
            case READ_REPLY -> handle(new ClientEvent.ReadReplyReceived(message.as(ReadReply.class)));
            case PROOF_REPLY -> handle(new ClientEvent.ProofReplyReceived(message.as(ProofReply.class)));
            case WATCH_REPLY -> handle(new ClientEvent.WatchReplyReceived(message.as(WatchReply.class)));
            case HANDOVER -> follow(message.as(Handover.class));
            default -> {} // An INSPECTION is none of the protocol's business.
        }
    }

    /** A reply arrived, perhaps for another session. */
    public void receive(Verified<Reply> reply) {
        handle(new ClientEvent.ReplyReceived(reply));
    }

    /** A packet arrives for this session, or for another one of the client. */
    public Validation validate(Packet packet) {
        return places.memberAt(packet.from())
                .map(sender -> core.validator().validate(packet.frame(), sender))
                .orElseGet(() -> new Validation.Rejected(RejectionReason.UNKNOWN_SENDER, "no member"));
    }

    /** The epoch has ended that the client knows: goes on in the next one. */
    public void follow(Verified<Handover> handover) {
        if (!closed) {
            world.show(new Observation.ClientFollowed(world.now(), client, config, handover));
        }
        config = Handovers.next(config, handover.message());
        places = new Places(config);
        if (config.clients().stream().noneMatch(other -> other.id().equals(client))) {
            world.note(Situation.CLIENT_REMOVED, client, "is not admitted any more");
            close();
            return;
        }
        ClientCore next = newCore();
        core = new ClientCore(core.id(), next.validator(), core.protocol(), next.sealer());
        world.note("client follows to another epoch", client, "goes on in " + config.epoch());
        handle(new ClientEvent.EpochBegan(config, core.sealer()));
    }

    /** The client forgets this invocation: nobody will know how it ended. */
    public void giveUp(long ticket) {
        if (!notForService.contains(ticket)) {
            world.show(new Observation.GaveUp(world.now(), client, session, ticket));
        }
    }

    /** Nothing happens any more. */
    public void close() {
        closed = true;
    }

    private void handle(ClientEvent event) {
        if (closed) {
            return;
        }
        List<ClientEffect> wanted;
        try {
            wanted = core.protocol().handle(event, world.now());
        } catch (RuntimeException e) {
            world.violated(Invariant.SURVIVES_INPUT.violated(client + " throws " + e + " when it handles " + event));
            return;
        }
        world.show(new Observation.ClientHandled(world.now(), client, session, config, event, wanted));
        for (ClientEffect effect : wanted) {
            apply(effect, event);
        }
    }

    /** A result completes with a reply to its own request, or with one to its own read. */
    private static Optional<RequestId> requestAnswered(ClientEvent event) {
        return event instanceof ClientEvent.ReplyReceived received
                ? Optional.of(received.reply().message().request())
                : Optional.empty();
    }

    private void apply(ClientEffect effect, ClientEvent event) {
        if (effect instanceof ClientEffect.Send send) {
            submitted(send.message());
            world.network().send(new Packet(peer, send.message().frame()), places.of(send.to()));
        } else if (effect instanceof ClientEffect.SendToAll send) {
            submitted(send.message());
            world.coverage().count("client sends to all");
            Packet packet = new Packet(peer, send.message().frame());
            for (Peer replica : places.all()) {
                world.network().send(packet, replica);
            }
        } else if (effect instanceof ClientEffect.StartTimer start) {
            startTimer(start);
        } else if (effect instanceof ClientEffect.StopTimer stop) {
            cancel(stop.timer());
        } else if (effect instanceof ClientEffect.Complete complete) {
            world.coverage().count("invocation completes: " + complete.result().outcome());

            if (!notForService.contains(complete.ticket())) {
                world.show(new Observation.Completed(
                        world.now(), client, session, complete.ticket(), complete.result(), requestAnswered(event)));
            }
            listener.ended(complete.ticket(), Optional.of(complete.result()));
        } else if (effect instanceof ClientEffect.Watched watched) {
            MapChanges told = watched.changes();
            String news = told.changes().isEmpty() ? "nothing" : "changes";
            world.coverage().count("watch reports " + (told.hasGap() ? "a gap" : news));
            listener.watched(watched.ticket(), told);
        } else if (effect instanceof ClientEffect.Fail fail) {
            world.coverage().count("invocation fails: " + fail.reason());
            giveUp(fail.ticket());
            listener.ended(fail.ticket(), Optional.empty());
        } else if (effect instanceof ClientEffect.Contradicted contradicted) {
            world.note(Situation.CLIENT_CATCHES_LIAR, client, "finds " + contradicted.replica() + " faulty");
        } else {
            throw new IllegalStateException("the simulator does not know what to do with " + effect);
        }
    }

    private void submitted(Verified<? extends ClientMessage> sent) {
        if (sent.message() instanceof Request message && !message.id().isQuestion() && isNew(message.id())) {
            lastSubmitted = Optional.of(message.id());
            if (!message.isForService()) {
                world.changes().add(message.id());
                world.show(new Observation.SubmittedToReplicas(world.now(), message.id()));
            } else {
                world.show(new Observation.Submitted(world.now(), message.id(), message.operation()));
            }
        }
    }

    /** Whether it was not sent before: sessions of a client only get higher ids, and requests higher numbers. */
    private boolean isNew(RequestId request) {
        return lastSubmitted.isEmpty()
                || request.session() > lastSubmitted.get().session()
                || (request.session() == lastSubmitted.get().session()
                        && request.number() > lastSubmitted.get().number());
    }

    private void startTimer(ClientEffect.StartTimer start) {
        cancel(start.timer());
        timers.put(start.timer(), world.scheduler().after(start.delay().toNanos(), () -> {
            timers.remove(start.timer());
            handle(new ClientEvent.TimerFired(start.timer()));
        }));
    }

    private void cancel(ClientTimer timer) {
        Scheduler.Cancellable running = timers.remove(timer);
        if (running != null) {
            running.cancel();
        }
    }
}
