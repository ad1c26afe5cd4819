package dev.quorate.simulator.scenario;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SessionRun;
import dev.quorate.simulator.observation.Observation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A scenario's client, with one session. Its operations and results are strings. */
public final class ScriptedClient implements SimNetwork.Node {
    private final World world;
    private final ClientId id;
    private final SessionRun driver;
    private final boolean correct;
    private final SortedMap<Long, String> results = new TreeMap<>();
    /** Further sessions, which get their packets through this one. */
    private final List<ScriptedClient> others = new ArrayList<>();

    private long lastTicket;

    ScriptedClient(World world, ClientId id, long session, boolean correct) {
        this.world = world;
        this.id = id;
        this.correct = correct;
        this.driver = new SessionRun(world, id, session, this::ended).knowingTheTime();
    }

    ScriptedClient another() {
        ScriptedClient other = new ScriptedClient(world, id, driver.session() + others.size() + 1, correct);
        others.add(other);
        return other;
    }

    /** Submits an operation as a correct client would, and returns its ticket. */
    public long invoke(String operation) {
        return invoke(bytes(operation));
    }

    /** The same for an operation that is no text. */
    public long invoke(Bytes operation) {
        driver.invoke(++lastTicket, operation);
        return lastTicket;
    }

    /** Submits a reconfiguration, and returns its ticket. */
    public long change(SignedChange change) {
        driver.change(++lastTicket, change.encode());
        return lastTicket;
    }

    /** Returns this client's current configuration. */
    public ClusterConfig config() {
        return driver.config();
    }

    /**
     * Signs a request without sending it, so that the test can choose its recipients.
     *
     * @param number of the request in its session
     */
    public Verified<Request> sign(long number, String operation) {
        return sign(driver.session(), number, operation);
    }

    /** Signs a request in any session of this client, but does not send the request. */
    public Verified<Request> sign(long session, long number, String operation) {
        Request request = new Request(new RequestId(id, session, number), bytes(operation));
        if (correct) {
            world.show(new Observation.Submitted(world.now(), request.id(), request.operation()));
        }
        return driver.core().sealer().seal(request);
    }

    /** Sends a message to these replicas, bypassing the client protocol. */
    public void send(Verified<? extends Message> message, int... to) {
        for (int replica : to) {
            world.network()
                    .send(
                            new Packet(new Peer.OfClient(id), message.frame()),
                            new Peer.OfReplica(new ReplicaId(replica)));
        }
    }

    /** Returns the accepted results by ticket: each is the result string or the kind of error. */
    public SortedMap<Long, String> results() {
        return Collections.unmodifiableSortedMap(results);
    }

    /** Returns whether all of this client's calls have ended. */
    public boolean isIdle() {
        return results.size() == lastTicket;
    }

    private void ended(long ticket, Optional<Result> result) {
        results.put(ticket, result.map(ScriptedClient::words).orElse("gave up"));
    }

    private static String words(Result result) {
        return result.outcome() == Result.Outcome.OK || !result.value().isEmpty()
                ? new String(result.value().unsafeArray(), StandardCharsets.UTF_8)
                : result.outcome().toString();
    }

    private static Bytes bytes(String operation) {
        return Bytes.wrap(operation.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void receive(Packet packet, long sentAtNanos) {
        driver.receive(packet);
        others.forEach(other -> other.receive(packet, sentAtNanos));
    }

    @Override
    public void reconnected(Peer peer) {
        // Its timers do what has to be done.
    }

    @Override
    public void disconnected(Peer peer) {
        // Its timers do what has to be done.
    }
}
