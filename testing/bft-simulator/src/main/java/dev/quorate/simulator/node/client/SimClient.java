package dev.quorate.simulator.node.client;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.OperationGenerator;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.service.ServiceOnMap;
import dev.quorate.simulator.observation.Situation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A correct client of a run: opens one session after the other, and has each of them execute operations. */
public final class SimClient implements SimNetwork.Node {
    private static final int MANY_EPOCHS = 10;
    private static final int DRAWS_FOR_A_READ = 10;

    private static final double SHARE_OF_CHECKPOINTS = 0.15;
    private static final double SHARE_OF_BACKUPS = 0.03;

    private final World world;
    private final ClientId id;
    private final Peer peer;
    private final ClientPlan plan;
    private final OperationGenerator generator;
    private final Predicate<Bytes> reads;
    private final Randomness random;
    private final List<SimSession> sessions = new ArrayList<>();
    private final List<Guest> guests = new ArrayList<>();

    /** How the epochs ended that it has seen end. */
    private final List<Verified<Handover>> epochs = new ArrayList<>();

    private long lastSession;
    private long highestSession;
    private long lastTicket;
    /** By how much its machine's clock is ahead, in steps of a little more than an hour. */
    private long clockAhead;

    private int remaining;
    private boolean lastRound;

    private boolean asksForCheckpoints;

    private Optional<ClusterConfig> lastKnown = Optional.empty();
    /** Which operations it may read locally; empty if it reads none. */
    private Optional<Predicate<Bytes>> localReads = Optional.empty();

    private boolean asksForReceipts;
    private boolean asksForBackups;

    private Optional<SimWatcher> watcher = Optional.empty();

    /** @param reads which operations it does not have ordered */
    public SimClient(World world, ClientId id, ClientPlan plan, OperationGenerator generator, Predicate<Bytes> reads) {
        this.world = world;
        this.id = id;
        this.peer = new Peer.OfClient(id);
        this.plan = plan;
        this.generator = generator;
        this.reads = reads;
        this.random = world.seed().stream("client", id.value());
        this.remaining = plan.operations();
    }

    public ClientId id() {
        return id;
    }

    public Peer peer() {
        return peer;
    }

    /**
     * Its machine's clock jumps: from now on it is ahead by {@code ahead}, or not if that is negative. The ids of its sessions
     * follow.
     */
    public void setClock(Duration ahead) {
        clockAhead = Math.max(0, ahead.toHours());
    }

    /** From now on some of its calls ask for a checkpoint. */
    public void askForCheckpoints() {
        asksForCheckpoints = true;
    }

    /** It also watches a map with this shape, from its start on. */
    public void watch(ServiceOnMap.Shape shape) {
        watcher = Optional.of(new SimWatcher(world, id, shape));
    }

    /** Whether all of its watches, if it has any, have got as far as this position. */
    public boolean hasWatchedUpTo(SequenceNumber position) {
        return watcher.map(own -> own.hasReached(position)).orElse(true);
    }

    public void stopWatching() {
        watcher.ifPresent(SimWatcher::stop);
        watcher = Optional.empty();
    }

    /** The driver of one of its sessions. All of them know the same configuration. */
    private Optional<SessionRun> anyDriver() {
        return sessions.stream()
                .findFirst()
                .map(SimSession::driver)
                .or(() -> watcher.map(SimWatcher::driver))
                .or(() -> guests.stream().findFirst().map(Guest::session));
    }

    /** Begins. */
    public void start() {
        watcher.ifPresent(SimWatcher::start);
        for (int i = 0; i < plan.concurrentSessions(); i++) {
            world.scheduler().after(random.between(0, plan.maxThinkNanos()), this::openNext);
        }
    }

    private void openNext() {
        int operations = Math.min(remaining, plan.operationsPerSession());
        if (operations > 0 && !lastRound) {
            remaining -= operations;
            open(operations);
        }
    }

    /** A session for a guest, which has to be {@linkplain #admit admitted} before it calls. */
    public SessionRun newSession(SessionRun.Listener listener) {
        return new SessionRun(world, id, nextSession(), listener);
    }

    public void admit(Guest guest) {
        guests.add(guest);
        epochs.forEach(guest.session()::take);
    }

    public void dismiss(Guest guest) {
        guests.remove(guest);
    }

    private long nextSession() {
        lastSession += random.between(1, 3);
        long session = lastSession + clockAhead * RequestId.SESSION_STEP;
        if (session < highestSession) {
            world.situations().reached(Situation.CLIENT_CLOCK_SET_BACK);
        }
        highestSession = Math.max(highestSession, session);
        return session;
    }

    private void open(int operations) {
        sessions.add(new SimSession(world, this, nextSession(), operations, plan.pipeline(), random));
        world.coverage().count("client opens a session");
        epochs.forEach(sessions.getLast().driver()::take);
        sessions.getLast().start();
    }

    /** The last round, which correct replicas have to complete: a few more operations in a new session. */
    public void startLastRound(int operations) {
        lastRound = true;
        open(operations);
    }

    /** Whether all its invocations have ended, one way or the other. */
    public boolean isDone() {
        for (SimSession session : sessions) {
            if (!session.isDone()) {
                return false;
            }
        }
        return guests.isEmpty() && (lastRound || remaining == 0);
    }

    /** How many invocations have not ended, or are still to come in the sessions that it has. */
    public int requestsLeft() {
        int left = 0;
        for (SimSession session : sessions) {
            left += session.left();
        }
        for (Guest guest : guests) {
            left += guest.left();
        }
        return left;
    }

    /** The configuration that it knows; empty before its first session. */
    public Optional<ClusterConfig> config() {
        return anyDriver().map(SessionRun::config).or(() -> lastKnown);
    }

    /** How many of its invocations have not ended. */
    public int outstanding() {
        return sessions.stream().mapToInt(SimSession::outstanding).sum();
    }

    /** A session that has nothing more to do says so. */
    void ended(SimSession session) {
        lastKnown = config();
        sessions.remove(session);
        world.scheduler().after(random.between(0, plan.maxThinkNanos()), this::openNext);
    }

    boolean abandons() {
        return !lastRound && random.chance(plan.abandonment());
    }

    long thinkNanos() {
        return random.between(0, plan.maxThinkNanos());
    }

    long nextTicket() {
        return ++lastTicket;
    }

    /** From now on, it also reads such operations from one replica. */
    public void readLocally(Predicate<Bytes> isRead) {
        localReads = Optional.of(isRead);
    }

    /** Empty unless it wants a local read now. */
    Optional<ClientEvent.ReadLocally> nextLocalRead(ClusterConfig config) {
        return localReads
                .filter(isRead -> random.chance(0.5))
                .flatMap(isRead -> localReadAt(random.pick(config.replicas())));
    }

    /** Empty if it makes no local reads. */
    Optional<ClientEvent.ReadLocally> localReadAt(ClusterConfig.ReplicaInfo replica) {
        return localReads
                .flatMap(isRead -> Stream.generate(this::nextOperation)
                        .limit(DRAWS_FOR_A_READ)
                        .filter(isRead)
                        .findFirst())
                .map(read -> new ClientEvent.ReadLocally(nextTicket(), replica, read, Optional.empty()));
    }

    /** From now on, most of its ordered calls ask for a receipt. */
    public void askForReceipts() {
        asksForReceipts = true;
    }

    boolean asksForReceipts() {
        return asksForReceipts;
    }

    /** From now on, a few of its calls ask for a backup, although it lacks the right. */
    public void askForBackups() {
        asksForBackups = true;
    }

    boolean asksForBackupNext() {
        return asksForBackups && !lastRound && random.chance(SHARE_OF_BACKUPS);
    }

    boolean asksForCheckpointNext() {
        return asksForCheckpoints && random.chance(SHARE_OF_CHECKPOINTS);
    }

    Bytes nextOperation() {
        return generator.next(random);
    }

    /** Whether it wants an operation read without having it ordered. */
    boolean reads(Bytes operation) {
        return reads.test(operation);
    }

    @Override
    public void receive(Packet packet, long sentAtNanos) {
        if (anyDriver().isEmpty()) {
            world.network().lose(packet, peer, "the client has no session");
            return;
        }
        Validation validation = anyDriver().orElseThrow().validate(packet);
        world.journal()
                .add(new SimEvent.Delivered(world.now(), sentAtNanos, packet.from(), peer, packet.frame(), validation));
        if (!(validation instanceof Validation.Accepted accepted)) {
            return;
        }
        if (accepted.message().message() instanceof Handover) {
            remember(accepted.message().as(Handover.class));
        }
        watcher.ifPresent(own -> own.driver().take(accepted.message()));
        guests.forEach(guest -> guest.session().take(accepted.message()));
        for (SimSession session : List.copyOf(sessions)) {
            session.driver().take(accepted.message());
            if (accepted.message().message() instanceof Handover && plan.callsAtEpochEnds()) {
                session.invokeIfBusy();
            }
        }
    }

    /** Each new session replays these. A renewal includes the ones before it, so a long row of them is cut short. */
    private void remember(Verified<Handover> end) {
        if (epochs.size() >= MANY_EPOCHS && isRenewal(end) && isRenewal(epochs.getLast())) {
            epochs.removeLast();
        }
        epochs.add(end);
    }

    private static boolean isRenewal(Verified<Handover> end) {
        return Renewal.decode(end.message().configuration()).isPresent();
    }

    @Override
    public void reconnected(Peer other) {
        tell(session -> session.connected(other));
        // A replica that has restarted may not have replayed its log yet.
        sessions.stream().findFirst().ifPresent(SimSession::readEverywhere);
    }

    @Override
    public void disconnected(Peer other) {
        tell(session -> session.disconnected(other));
    }

    /** Other clients rely on their timers. */
    private void tell(Consumer<SessionRun> news) {
        guests.forEach(guest -> news.accept(guest.session()));
        if (isAttentive()) {
            List.copyOf(sessions).forEach(session -> news.accept(session.driver()));
            watcher.ifPresent(own -> news.accept(own.driver()));
        }
    }

    boolean isAttentive() {
        return plan.attentive();
    }
}
