package dev.quorate.simulator;

import dev.quorate.core.BackupListener;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvocationException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.backup.BackupChannel;
import dev.quorate.core.backup.BackupWriter;
import dev.quorate.core.backup.RunningBackup;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SessionRun;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** The client that may back up. Production's {@link RunningBackup} blocks on this channel, so the channel steps the run while it waits. */
final class BackupClient implements BackupChannel, SimNetwork.Node, SessionRun.Listener {
    private static final long MILLI = 1_000_000;

    private final World world;
    private final ClientId id;
    private final Deque<BackupPart> answers = new ArrayDeque<>();

    /** The replicas to which the next END gets lost. */
    private final Set<ReplicaId> losingEnd = new TreeSet<>();

    private SessionRun session;
    private Stepper stepper;
    private ClusterConfig attempted;
    private long deadlineNanos;
    private long lastTicket;
    private long lastFetch;
    private boolean isOrdering;
    private Optional<Result> ordered = Optional.empty();

    BackupClient(World world, ClientId id) {
        this.world = world;
        this.id = id;
        this.session = SessionRun.unwatched(world, id, 1, world.members().config(), this);
    }

    ClientId id() {
        return id;
    }

    Peer peer() {
        return new Peer.OfClient(id);
    }

    /** Whether it was closed, or the cluster no longer admits it. */
    boolean isClosed() {
        return session.isClosed();
    }

    void close() {
        session.close();
    }

    /** Goes on as a new process would. To a replica's hold, another session is the same as another client. */
    void restart(ClusterConfig config) {
        session.close();
        session = SessionRun.unwatched(world, id, session.session() + 1, config, this);
    }

    /** The next END to each replica gets lost, as if its connection broke just then. */
    void loseNextEnds() {
        cluster().replicas().forEach(replica -> losingEnd.add(replica.id()));
    }

    /** Returns the file of a backup. Throws {@link InvocationException} if that fails, or is not done by the deadline. */
    byte[] take(Stepper stepper, long deadlineNanos, BackupListener listener) {
        this.stepper = stepper;
        this.deadlineNanos = deadlineNanos;
        answers.clear();
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        RunningBackup.Destination memory = head -> {
            file.reset();
            return new BackupWriter(file, head);
        };
        try {
            RunningBackup.fetch(this, memory, Map.of(), listener);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("a backup into memory has failed", e);
        }
        return file.toByteArray();
    }

    /** The configuration of the last attempt. Production verifies the file with it, since its epoch may end during the last END. */
    ClusterConfig attempted() {
        return attempted;
    }

    private void await(long untilNanos, BooleanSupplier condition) {
        stepper.runUntil(Math.min(untilNanos, deadlineNanos), () -> isClosed() || condition.getAsBoolean());
        if (isClosed() || world.now() >= deadlineNanos || world.violation().isPresent()) {
            throw new InvocationException(InvocationException.Reason.CLOSED, "it has not ended in time");
        }
    }

    @Override
    public ClusterConfig cluster() {
        return session.config();
    }

    @Override
    public SequenceNumber order(ClusterConfig config) {
        attempted = config;
        isOrdering = true;
        session.orderBackup(++lastTicket, config.fingerprint().toBytes());
        await(Long.MAX_VALUE, () -> !isOrdering);
        return ordered.filter(result -> result.outcome() == Result.Outcome.OK)
                .map(result -> new SequenceNumber(
                        ByteBuffer.wrap(result.value().toArray()).getLong()))
                .orElseThrow(() -> new InvocationException(
                        ordered.isEmpty() ? InvocationException.Reason.TIMEOUT : InvocationException.Reason.REFUSED,
                        "its request has ended with " + ordered));
    }

    @Override
    public void ended(long ticket, Optional<Result> result) {
        if (ticket == lastTicket) {
            ordered = result;
            isOrdering = false;
        }
    }

    @Override
    public RequestId nextId() {
        return new RequestId(id, session.session(), ++lastFetch);
    }

    @Override
    public void send(Epoch epoch, ReplicaId to, FetchBackup fetch) {
        boolean isLost = fetch.kind() == FetchBackup.Kind.END && losingEnd.remove(to);
        if (!isLost && !isClosed() && epoch.equals(cluster().epoch())) {
            session.fetchBackup(to, fetch);
        }
    }

    @Override
    public Optional<BackupPart> receive(long timeoutMillis) {
        await(world.now() + timeoutMillis * MILLI, () -> !answers.isEmpty());
        return Optional.ofNullable(answers.poll());
    }

    @Override
    public void answered(Message answer) {
        if (answer instanceof BackupPart part && part.fetch().session() == session.session()) {
            answers.add(part);
        }
    }

    @Override
    public void onWrongAnswer(ReplicaId replica) {
        world.note("backup gets a wrong part", id, "gets a wrong part from " + replica);
    }

    @Override
    public long nowMillis() {
        return world.now() / MILLI;
    }

    @Override
    public void receive(Packet packet, long sentAtNanos) {
        if (!isClosed()) {
            session.receive(packet);
        }
    }

    @Override
    public void reconnected(Peer other) {
        session.connected(other);
    }

    @Override
    public void disconnected(Peer other) {
        session.disconnected(other);
    }
}
