package dev.quorate.transport.client;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limits;
import dev.quorate.core.MapChanges;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.Failures;
import dev.quorate.core.driver.ClientDriver;
import dev.quorate.core.driver.ClientHost;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.ClientMessage;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Inspection;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.runtime.Handovers;
import dev.quorate.core.runtime.ReplicaNames;
import dev.quorate.core.service.LogText;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.SignerException;
import dev.quorate.transport.channel.Admission;
import dev.quorate.transport.channel.Connection;
import dev.quorate.transport.channel.Dialers;
import dev.quorate.transport.channel.Receiver;
import dev.quorate.transport.channel.Rejections;
import dev.quorate.transport.report.FaultyPeers;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hosts the {@link ClientDriver} of one client: its channels, and the futures of its calls. Everything happens on its event loop. */
final class NettySession {
    private static final Logger LOG = LoggerFactory.getLogger(NettySession.class);

    /** An external signature is expensive, so a busy client waits this long for more calls to share it. */
    private static final long LINGER_MILLIS = 1;

    /** How long a closing client waits for the calls of its close actions. */
    static final Duration LAST_CALLS = Duration.ofSeconds(1);

    private final EventLoop loop;
    private final Executor afterCalls;
    private final ClientDriver driver;
    private final ClientId id;
    private final Rejections rejections;
    private final Inspections inspections;
    private final FaultyPeers faulty = new FaultyPeers(System::nanoTime);

    private final Map<ReplicaId, Connection> connections = new TreeMap<>();
    private final Map<Long, CompletableFuture<byte[]>> invocations = new HashMap<>();
    /** Invocations that start in a moment. */
    private final List<ClientEvent.Submission> gathered = new ArrayList<>();
    /** Connections with unflushed frames. */
    private final Set<Connection> unflushed = new LinkedHashSet<>();

    private final OpenWatches watches = new OpenWatches();
    private final BackupAnswers backupAnswers = new BackupAnswers();

    private final Refusal refusal = Refusal.create();
    /** What the protocol said after its last event. */
    private volatile boolean isRefusing;
    /** Cancelled calls that the protocol still holds. Their callers may use the room for their next calls. */
    private final AtomicInteger withdrawals = new AtomicInteger();

    private final CompletableFuture<Void> disconnected = new CompletableFuture<>();
    private Future<?> waking;
    private Dialers dialers = Dialers.NONE;
    /** The configuration in effect, as far as this client knows. */
    private volatile ClusterConfig cluster;
    /** The limits with which the client was started. */
    private Limits patience;

    private ClientSides sides;
    private long lastTicket;
    /** Whether the calls are those of close actions, which may be repeated. An idle session has often been evicted. */
    private boolean isClosing;
    /** The failure that callers get once the client is closed; empty while it is open. */
    private Optional<InvocationException> closed = Optional.empty();

    /** What has cut a step short; null if nothing has. */
    private volatile Throwable failure;

    /** @param afterCalls runs a task on the event loop, in one order with the application's calls */
    NettySession(EventLoop loop, Executor afterCalls, ClientCore core, Rejections rejections) {
        this.afterCalls = afterCalls;
        this.loop = loop;
        this.driver = new ClientDriver(core, new Channels());
        this.id = core.id();
        this.rejections = rejections;
        this.inspections = new Inspections(loop, driver::core, () -> dialers);
    }

    /** Connects to the replicas, until the client is closed. On any thread, once. */
    void start(ClusterConfig config, ClientSides makes) {
        sides = makes;
        adopt(config);
        patience = config.limits();
        // On the event loop, which replaces the dialers as soon as the first of them hears of a later epoch.
        afterCalls.execute(() -> guard(() -> dialers = makes.dialers(config, Dialers.NONE)));
    }

    private void adopt(ClusterConfig config) {
        cluster = config;
        rejections.enter(config, new Peer.OfClient(id));
    }

    /** The configuration that the client is in. On any thread, once it has been started. */
    ClusterConfig cluster() {
        return cluster;
    }

    /** Whether a new invocation would be refused for overload. On any thread. */
    boolean isRefusing() {
        return isRefusing && withdrawals.get() == 0;
    }

    Refusal refusal() {
        return refusal;
    }

    /** Has the replicas change their configuration; {@code inForce} completes when they have. */
    void change(SignedChange change, CompletableFuture<ClusterConfig> inForce) {
        CompletableFuture<byte[]> ended = new CompletableFuture<>();
        CompletableFuture<Boolean> _ = ended.handle((done, failure) ->
                failure == null ? inForce.complete(cluster) : inForce.completeExceptionally(failure));
        startGathered();
        start(ended, ticket -> guard(() -> driver.change(ticket, change)));
    }

    void invoke(Request.Kind kind, Bytes operation, CompletableFuture<byte[]> result) {
        startCancellable(result, ticket -> gather(new ClientEvent.Invoke(ticket, operation, kind, isClosing)));
    }

    private void gather(ClientEvent.Submission call) {
        gathered.add(call);
        boolean needsSignature = call instanceof ClientEvent.Invoke
                || !driver.core().protocol().config().fastReads();
        if (gathered.size() == 1
                && needsSignature
                && invocations.size() > 1
                && driver.core().sealer().hasExternalKey()) {
            Future<?> _ = loop.schedule(this::startGathered, LINGER_MILLIS, TimeUnit.MILLISECONDS);
        } else if (gathered.size() == 1) {
            loop.execute(this::startGathered);
        }
    }

    /** Starts, as one group, the invocations that arrived while this thread was busy. */
    private void startGathered() {
        gathered.removeIf(invoke -> !isWanted(invoke.ticket()));
        if (gathered.isEmpty()) {
            return;
        }
        ClientEvent.InvokeAll all = new ClientEvent.InvokeAll(gathered);
        gathered.clear();
        handle(all);
    }

    /** A call that was cancelled, or that the watchdog has failed, must not start afterwards with a new timeout. */
    private boolean isWanted(long ticket) {
        return invocations.computeIfPresent(ticket, (same, result) -> result.isDone() ? null : result) != null;
    }

    void read(Bytes operation, boolean isIndependent, CompletableFuture<byte[]> result) {
        startCancellable(result, ticket -> gather(new ClientEvent.Read(ticket, operation, isIndependent)));
    }

    void readLocally(
            ClusterConfig.ReplicaInfo replica,
            Bytes operation,
            Optional<KeyRange> range,
            CompletableFuture<byte[]> result) {
        startCancellable(result, ticket -> handleNext(new ClientEvent.ReadLocally(ticket, replica, operation, range)));
    }

    /** Orders the request with which a backup begins. */
    void orderBackup(Bytes fingerprint, CompletableFuture<byte[]> checkpoint) {
        start(checkpoint, ticket -> handleNext(new ClientEvent.Invoke(ticket, fingerprint, Request.Kind.CHECKPOINT)));
    }

    void fetchBackup(Epoch epoch, ReplicaId from, FetchBackup fetch) {
        if (epoch.equals(cluster.epoch())) {
            guard(() -> write(connections.get(from), driver.core().sealer().seal(fetch)));
        }
    }

    /** On any thread. */
    BackupAnswers backupAnswers() {
        return backupAnswers;
    }

    void watch(KeyRange range, Optional<SequenceNumber> after, Duration wait, CompletableFuture<MapChanges> result) {
        if (closed.isPresent()) {
            result.completeExceptionally(closed.get());
            return;
        }
        long ticket = ++lastTicket;
        watches.add(ticket, result);
        handleNext(new ClientEvent.Watch(ticket, range, after, wait));
        // The caller may cancel the future, or complete it in another way.
        CompletableFuture<MapChanges> _ = result.whenComplete((told, failure) -> afterCalls.execute(
                () -> watches.take(ticket).ifPresent(open -> handle(new ClientEvent.CancelWatch(ticket)))));
    }

    /** Handles an event after all earlier invocations. */
    private void handleNext(ClientEvent event) {
        startGathered();
        handle(event);
    }

    /** Has {@code step} start an invocation with a new ticket, unless the client is closed. */
    private void start(CompletableFuture<byte[]> result, LongConsumer step) {
        if (closed.isPresent()) {
            result.completeExceptionally(closed.get());
            return;
        }
        long ticket = ++lastTicket;
        invocations.put(ticket, result);
        step.accept(ticket);
    }

    /** Starts a call that is not sent if its caller cancels the future in time. */
    private void startCancellable(CompletableFuture<byte[]> result, LongConsumer step) {
        if (!result.isCancelled()) {
            start(result, step.andThen(ticket -> {
                // Not whenComplete, whose own future would wrap each failure in a new exception.
                CompletableFuture<Void> _ = result.handle((value, failure) -> {
                    if (result.isCancelled()) {
                        withdrawals.incrementAndGet();
                        afterCalls.execute(() -> withdraw(ticket));
                    }
                    return null;
                });
            }));
        }
    }

    private void withdraw(long ticket) {
        invocations.remove(ticket);
        handle(new ClientEvent.Cancel(ticket));
        withdrawals.decrementAndGet();
    }

    void inspect(ReplicaId replica, CompletableFuture<ReplicaStatus> answer) {
        if (closed.isPresent()) {
            answer.completeExceptionally(closed.get());
            return;
        }
        guard(() -> inspections.ask(replica, answer));
        closed.ifPresent(answer::completeExceptionally);
    }

    /** The replicas that have given wrong answers lately. On any thread. */
    List<ReplicaId> contradicted() {
        return faulty.lately(cluster);
    }

    /**
     * Whatever has not completed completes with {@link Reason#CLOSED}. The channels stay open for a moment: for the last calls, and
     * then to free the session.
     *
     * @return completes when they are closed, too
     */
    CompletableFuture<Void> close(List<OpenCalls.Call> lastCalls) {
        InvocationException why = Failures.of(Reason.CLOSED);
        List<Long> tickets =
                invocations.keySet().stream().sorted(Comparator.reverseOrder()).toList();
        List<Long> watched = watches.tickets();
        failOpen(why);
        watched.forEach(ticket -> handle(new ClientEvent.CancelWatch(ticket)));
        if (lastCalls.isEmpty()) {
            free(why);
            return disconnected;
        }
        // Newest first, so that none moves up and is sent.
        tickets.forEach(ticket -> handle(new ClientEvent.Cancel(ticket)));
        isClosing = true;
        lastCalls.forEach(Runnable::run);
        closed = closed.or(() -> Optional.of(why));
        CompletableFuture<Void> ended = CompletableFuture.allOf(
                lastCalls.stream().map(OpenCalls.Call::result).toArray(CompletableFuture<?>[]::new));
        Future<?> timer = loop.schedule(() -> ended.complete(null), LAST_CALLS.toNanos(), TimeUnit.NANOSECONDS);
        CompletableFuture<Void> _ = ended.whenComplete((all, failure) -> afterCalls.execute(() -> {
            cancel(timer);
            free(why);
        }));
        return disconnected;
    }

    /** Orders the session's last request, and then disconnects. */
    private void free(InvocationException why) {
        if (!disconnected.isDone()) {
            failAll(why);
            CompletableFuture<byte[]> freed = new CompletableFuture<>();
            CompletableFuture<byte[]> _ = freed.whenComplete((result, failure) -> {
                List.copyOf(connections.values()).forEach(Connection::flushNow); // The ends of watches and backups.
                disconnect();
            });
            invocations.put(++lastTicket, freed);
            handle(new ClientEvent.Close(lastTicket));
        }
    }

    /** Why the session is in an unknown state; empty if it is not. On any thread. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /** On any thread. */
    Optional<SignerException> signerFailure() {
        return driver.signerFailure();
    }

    /** Soon frees an event loop that waits for the signer, so that the client can close. On any thread. */
    void abandonSigner() {
        driver.abandonSigner();
    }

    /** Closes the channels at once, and fails all calls. */
    void close(InvocationException why) {
        disconnect();
        failAll(why);
    }

    private void disconnect() {
        dialers.close();
        driver.close();
        cancel(waking);
        List.copyOf(connections.values()).forEach(Connection::close);
        disconnected.complete(null);
    }

    private void failAll(InvocationException why) {
        closed = Optional.of(why);
        isRefusing = false;
        failOpen(why);
    }

    private void failOpen(InvocationException why) {
        inspections.close();
        // A copy: completing may have the application call this client again.
        Map<Long, CompletableFuture<byte[]>> open = new TreeMap<>(invocations);
        invocations.clear();
        open.values().forEach(result -> result.completeExceptionally(why));
        watches.failAll(why);
    }

    // --- channels

    /**
     * A connection has opened.
     *
     * @param epoch for which it was made: in another one, the replica may have another id
     */
    Admission opened(Connection connection, Epoch epoch) {
        if (disconnected.isDone()
                || !epoch.equals(cluster.epoch())
                || !(connection.peer() instanceof Peer.OfReplica replica)) {
            return Admission.Denied.OFFLINE;
        }
        Connection previous = connections.put(replica.id(), connection);
        if (previous != null) {
            previous.close();
        }
        sendUnderWay(replica.id(), connection);
        if (Epoch.isBefore(epoch.code(), connection.session())) {
            // An idle client has to follow, too: later, the key that it needs on the way may be gone.
            guard(() -> write(connection, driver.epochProbe()));
        }
        return new Admission.Granted(new Receiver() {
            private boolean repeated;

            @Override
            public void received(Bytes frame) {
                if (epoch.equals(cluster.epoch())
                        && rejections.validate(() -> driver.validate(frame, replica), replica)
                                instanceof Validation.Accepted accepted) {
                    guard(() -> driver.take(accepted.message()));
                }
            }

            @Override
            public void greeted(long its) {
                // Once: a faulty replica could keep this client busy.
                if (!repeated && its == epoch.code() && connections.get(replica.id()) == connection) {
                    repeated = true;
                    sendUnderWay(replica.id(), connection);
                    connection.flush();
                }
            }

            @Override
            public void closed() {
                if (connections.remove(replica.id(), connection)) {
                    guard(() -> driver.disconnected(replica.id()));
                }
            }
        });
    }

    private void sendUnderWay(ReplicaId replica, Connection connection) {
        guard(() -> driver.connected(replica));
        inspections.connected(replica, connection);
    }

    // --- the driver

    private void handle(ClientEvent event) {
        guard(() -> driver.handle(event));
    }

    /** A failed step leaves the session in an unknown state, so the client closes rather than keep callers waiting. */
    private void guard(Runnable step) {
        try {
            step.run();
            unflushed.forEach(Connection::flush);
            unflushed.clear();
        } catch (SignerException e) {
            close(Failures.of(Reason.CLOSED));
        } catch (Throwable e) {
            failure = e; // The next lines may find no memory. Then the watchdog closes the client.
            LOG.error("{} closes after an unexpected failure", id, LogText.of(e));
            close(Failures.broken(e));
        }
    }

    /** What the driver runs on. */
    private final class Channels implements ClientHost {
        /** The configuration of the epoch that is being entered, with this client's own timeouts. */
        private ClusterConfig entering;

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public void wakeAt(long nanos) {
            cancel(waking);
            waking = loop.schedule(() -> guard(driver::fireTimers), nanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }

        @Override
        public void send(ReplicaId to, Verified<? extends ClientMessage> message) {
            write(connections.get(to), message);
        }

        @Override
        public void sendToAll(Verified<? extends ClientMessage> message) {
            connections.values().forEach(connection -> write(connection, message));
        }

        @Override
        public void handled(ClientEvent event, List<ClientEffect> effects) {
            isRefusing = closed.isEmpty() && driver.core().protocol().isRefusing();
        }

        @Override
        public void deliver(ClientEffect outcome) {
            if (outcome instanceof ClientEffect.Complete complete) {
                complete(complete.ticket(), complete.result());
            } else if (outcome instanceof ClientEffect.Receipted signed) {
                complete(signed.ticket(), Result.ok(signed.receipt().encode()));
            } else if (outcome instanceof ClientEffect.Watched watched) {
                watches.take(watched.ticket()).ifPresent(watch -> watch.complete(watched.changes()));
            } else if (outcome instanceof ClientEffect.Fail fail) {
                fail(fail.ticket(), fail.reason(), fail.why());
            } else if (outcome instanceof ClientEffect.Contradicted lie) {
                onContradicted(lie.replica());
            }
        }

        @Override
        public void answered(Verified<? extends Message> answer) {
            if (answer.message() instanceof BackupPart part) {
                backupAnswers.offer(part);
            } else if (answer.message() instanceof Inspection inspection) {
                inspections.answered(inspection);
            }
        }

        @Override
        public Optional<Next> leave(Verified<Handover> handover) {
            NextEpoch next = sides.nextEpoch(cluster, handover.message(), patience);
            adopt(next.cluster());
            entering = next.own();

            try {
                ClientCore core = sides.core(next);
                connections.clear();
                inspections.leaveEpoch();
                return Optional.of(new Next(entering, core));
            } catch (ConfigException e) {
                LOG.warn(
                        "{} closes: the cluster does not admit its key any more: {}. Install the new key and cluster.yaml",
                        id,
                        e.getMessage());

                return Optional.empty();
            }
        }

        @Override
        public void removed() {
            close(Failures.notAdmitted());
        }

        @Override
        public void connect() {
            if (!disconnected.isDone()) {
                dialers = sides.dialers(entering, dialers);
            }
        }
    }

    void onContradicted(ReplicaId replica) {
        if (cluster.hasReplica(replica.value()) && faulty.caught(replica, cluster) > 0) {
            LOG.warn(
                    "{}: {} is faulty: its answer differs from the one that enough others vouch for",
                    id,
                    ReplicaNames.of(cluster, replica));
        }
    }

    private void write(Connection connection, Verified<? extends ClientMessage> message) {
        if (connection != null && connection.send(message.frame())) {
            unflushed.add(connection);
        }
    }

    private static void cancel(Future<?> timer) {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void complete(long ticket, Result result) {
        watches.take(ticket).ifPresent(watch -> watch.completeExceptionally(Failures.of(result)));
        CompletableFuture<byte[]> invocation = invocations.remove(ticket);
        if (invocation == null) {
            return;
        }
        if (result.outcome() == Result.Outcome.OK) {
            invocation.complete(result.value().toArray());
        } else {
            invocation.completeExceptionally(Failures.of(result));
        }
    }

    /** @param known see {@link ClientEffect.Fail#why} */
    private void fail(long ticket, InvocationException.Reason reason, Optional<String> known) {
        Optional<String> refused = reason == Reason.TIMEOUT ? dialers.refusals() : Optional.empty();
        Optional<InvocationException> explained = signerFailure()
                .filter(any -> reason == Reason.TIMEOUT)
                .map(Failures::unsigned)
                .or(() -> Optional.of(cluster.epoch())
                        .filter(own -> reason == Reason.TIMEOUT && isOutdated())
                        .map(Failures::outdated))
                .or(() -> known.map(why -> Failures.explained(
                        reason, why + refused.map(". Not connected: "::concat).orElse(""))))
                .or(() -> refused.map(why -> Failures.notConnected(why, dialers.keyRefusals())));
        watches.take(ticket)
                .ifPresent(watch -> watch.completeExceptionally(explained.orElseGet(() -> Failures.ofWatch(reason))));
        CompletableFuture<byte[]> invocation = invocations.remove(ticket);
        if (invocation != null) {
            invocation.completeExceptionally(
                    reason == Reason.OVERLOADED ? refusal.direct() : explained.orElseGet(() -> Failures.of(reason)));
        }
    }

    /** Whether a correct replica has said that it no longer keeps the HANDOVER that this client would need. */
    private boolean isOutdated() {
        long lastKept = cluster.epoch().number() + Handovers.KEPT;
        return connections.values().stream()
                        .filter(connection -> Epoch.numberOf(connection.session()) > lastKept)
                        .count()
                > cluster.f();
    }
}
