package dev.quorate.transport.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.Backup;
import dev.quorate.core.BackupListener;
import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.MapChanges;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.backup.BackupFile;
import dev.quorate.core.backup.BackupStream;
import dev.quorate.core.backup.BackupTarget;
import dev.quorate.core.client.Failures;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Request;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.core.runtime.SharedClient;
import dev.quorate.core.runtime.SigningClient;
import dev.quorate.core.runtime.TrustedReplicas;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.SignerException;
import dev.quorate.crypto.custody.ExternalSigner;
import dev.quorate.transport.channel.ChannelSetup;
import dev.quorate.transport.channel.Dialer;
import dev.quorate.transport.channel.Dialers;
import dev.quorate.transport.channel.Hello;
import dev.quorate.transport.channel.Members;
import dev.quorate.transport.channel.Rejections;
import dev.quorate.transport.channel.Traffic;
import dev.quorate.transport.channel.TransportLimits;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** A client in production: hands over from the application's threads to the client's event loop. Thread-safe. */
public final class ClientRuntime implements BftClient, SigningClient, SharedClient {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    /** A longer wait would overflow a timer. */
    private static final Duration LONGEST_WAIT = Duration.ofDays(36_500);
    /** Messages cannot carry a much higher position, and no cluster reaches this one. */
    private static final SequenceNumber HIGHEST_POSITION = new SequenceNumber(1L << 60);

    private static final AtomicLong LAST_SESSION = new AtomicLong();

    private static final int REFUSALS_IN_A_ROW = 32;
    private static final ThreadLocal<AtomicLong> REFUSALS = ThreadLocal.withInitial(AtomicLong::new);

    private final ClientThreads threads;
    private final EventLoop loop;
    private final NettySession session;
    private final OpenCalls calls;
    private final Watchdog.Client watched;
    private final ClientBackups backups;
    private final TrustedReplicas trusted;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CompletableFuture<Void> disconnected = new CompletableFuture<>();
    private volatile Optional<ExternalSigner> signer;

    private ClientRuntime(
            ClusterConfig config,
            Identity identity,
            TrustedReplicas trusted,
            Function<ClusterConfig, List<Identity>> nextIdentities,
            TransportLimits limits,
            ClientThreads threads) {
        long sessionId = newSession();
        ClientCore core = ClientCore.create(config, identity, sessionId);
        signer = core.sealer().externalSigner();
        signer.ifPresent(ExternalSigner::test);
        this.trusted = trusted;
        Rejections rejections = new Rejections(core.id().toString());
        Traffic traffic = new Traffic();
        this.threads = threads;
        this.loop = threads.next();
        this.calls = new OpenCalls(loop);
        this.session = new NettySession(loop, calls, core, rejections);
        this.watched = new Watchdog.Client(loop, session, calls, config.limits().period(Limit.CLIENT_TIMEOUT));
        this.backups = new ClientBackups(core.id(), sessionId, session, calls);
        ClientKey key = new ClientKey(core.id(), config, identity, nextIdentities);
        session.start(config, new ClientSides() {
            private boolean hasNewKey;

            @Override
            public NextEpoch nextEpoch(ClusterConfig ended, Handover handover, Limits patience) {
                NextEpoch next = threads.nextEpoch(ended, handover, patience);
                trusted.enter(next.cluster());
                return next;
            }

            @Override
            public ClientCore core(NextEpoch next) {
                hasNewKey = key.follow(next.cluster());
                ClientCore later = ClientCore.create(next.own(), key.identity(), sessionId);
                signer = later.sealer().externalSigner();
                return later;
            }

            @Override
            public Dialers dialers(ClusterConfig epoch, Dialers former) {
                if (hasNewKey) {
                    former.close();
                }
                Members members = Members.replicasOf(epoch);
                ChannelSetup setup = new ChannelSetup(
                        new Peer.OfClient(core.id()),
                        Hello.of(epoch, sessionId),
                        key.security(),
                        members,
                        epoch.epoch().equals(config.epoch()) ? limits : TransportLimits.of(epoch),
                        rejections,
                        traffic,
                        threads.helper(),
                        connection -> session.opened(connection, epoch.epoch()));
                return (hasNewKey ? Dialers.NONE : former)
                        .goOn(
                                setup,
                                epoch.replicas(),
                                replica -> new Dialer(loop, setup, replica, threads.dialLimit(replica), key.inTurn()));
            }
        });
        threads.watchdog().add(watched);
    }

    /**
     * A new client with a session of its own, and the keys that it may be given later: see
     * {@link BftClient#connect(ClusterConfig, Identity, Function)}.
     *
     * @throws dev.quorate.core.ConfigException if the key is not one of the cluster's clients
     * @throws dev.quorate.crypto.SignerException if the key is external, and cannot sign
     */
    public static ClientRuntime connect(
            ClusterConfig config,
            Identity identity,
            TrustedReplicas trusted,
            Function<ClusterConfig, List<Identity>> nextIdentities,
            TransportLimits limits) {
        ClientThreads threads = ClientThreads.acquire(ExternalKey.in(identity.key()));
        try {
            return new ClientRuntime(config, identity, trusted, nextIdentities, limits, threads);
        } catch (RuntimeException | Error e) {
            threads.release();
            throw e;
        }
    }

    /** Microseconds since 1970: different in every run. The replicas say which id to use if the clock was set back. */
    private static long newSession() {
        long now = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
        return LAST_SESSION.updateAndGet(last -> Math.max(last + 1, now));
    }

    @Override
    public CompletableFuture<byte[]> invoke(byte[] operation) {
        return order(Request.Kind.OPERATION, operation);
    }

    @Override
    public CompletableFuture<Receipt> invokeWithReceipt(byte[] operation) {
        return ClientView.then(
                order(Request.Kind.RECEIPT, operation), encoded -> Receipt.ofOwnCall(Bytes.wrap(encoded)));
    }

    private CompletableFuture<byte[]> order(Request.Kind kind, byte[] operation) {
        return start(operation, true, (bytes, result) -> session.invoke(kind, bytes, result));
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] operation) {
        return read(operation, false);
    }

    private CompletableFuture<byte[]> read(byte[] operation, boolean isIndependent) {
        return start(operation, !cluster().fastReads(), (bytes, result) -> session.read(bytes, isIndependent, result));
    }

    @Override
    public CompletableFuture<byte[]> readIndependently(byte[] operation) {
        return read(operation, true);
    }

    @Override
    public BftClient readingFrom(int replica) {
        return new LocalView(trusted.choose(replica));
    }

    private final class LocalView extends ClientView {
        private final ReplicaInfo replica;

        private LocalView(ReplicaInfo replica) {
            super(ClientRuntime.this);
            this.replica = replica;
        }

        @Override
        public BftClient readingFrom(int other) {
            return ClientRuntime.this.readingFrom(other);
        }

        @Override
        public CompletableFuture<byte[]> invoke(byte[] operation) {
            return ClientRuntime.this.invoke(operation);
        }

        @Override
        public CompletableFuture<Receipt> invokeWithReceipt(byte[] operation) {
            return ClientRuntime.this.invokeWithReceipt(operation);
        }

        @Override
        public CompletableFuture<Receipt> readWithReceipt(byte[] operation) {
            return ClientRuntime.this.readWithReceipt(operation);
        }

        @Override
        public CompletableFuture<byte[]> read(byte[] operation) {
            return ask(operation, Optional.empty());
        }

        @Override
        public CompletableFuture<MapChanges> watch(KeyRange range) {
            return then(
                    ask(new byte[0], Optional.of(range)),
                    position -> new MapChanges(
                            List.of(),
                            new SequenceNumber(ByteBuffer.wrap(position).getLong()),
                            false));
        }

        private CompletableFuture<byte[]> ask(byte[] operation, Optional<KeyRange> range) {
            return start(operation, false, (bytes, result) -> session.readLocally(replica, bytes, range, result));
        }
    }

    private CompletableFuture<byte[]> start(
            byte[] operation, boolean isOrdered, BiConsumer<Bytes, CompletableFuture<byte[]>> invocation) {
        session.cluster().limits().requireOperationFits(operation.length);
        if (((isOrdered && session.isRefusing()) || !calls.hasRoomFor(operation.length)) && !calls.hasEnded()) {
            return refuse(session.refusal());
        }
        Bytes copy = Bytes.copyOf(operation);
        CompletableFuture<byte[]> result = new ClientFuture<>();
        return calls.start(result, copy.length(), () -> invocation.accept(copy, result));
    }

    /**
     * Refuses a few calls only after a pause. Otherwise a handler that repeats its refused call would recurse without end. The
     * event loop alone would often fail the call before the handler is attached.
     */
    private CompletableFuture<byte[]> refuse(Refusal refusal) {
        if (REFUSALS.get().incrementAndGet() % REFUSALS_IN_A_ROW != 0) {
            return new RefusedFuture<>(refusal);
        }
        CompletableFuture<byte[]> result = new ClientFuture<>();
        return calls.start(result, () -> {
            var _ = loop.schedule(() -> result.completeExceptionally(refusal.direct()), 1, TimeUnit.MILLISECONDS);
        });
    }

    @Override
    public CompletableFuture<MapChanges> watch(KeyRange range) {
        return startWatch(range, Optional.empty(), Duration.ZERO);
    }

    @Override
    public CompletableFuture<MapChanges> watch(KeyRange range, SequenceNumber after, Duration wait) {
        if (wait.isNegative()) {
            throw new IllegalArgumentException("the wait must not be negative, but is " + wait);
        } else if (after.isAfter(HIGHEST_POSITION)) {
            throw new IllegalArgumentException(
                    "no cluster reaches position " + after.value() + ": pass one that a watch returned");
        }
        return startWatch(range, Optional.of(after), wait.compareTo(LONGEST_WAIT) > 0 ? LONGEST_WAIT : wait);
    }

    private CompletableFuture<MapChanges> startWatch(KeyRange range, Optional<SequenceNumber> after, Duration wait) {
        Objects.requireNonNull(range, "range");
        CompletableFuture<MapChanges> result = new ClientFuture<>();
        return calls.start(result, () -> session.watch(range, after, wait, result));
    }

    @Override
    public Backup backUp(Path file, Map<String, Bytes> serviceFiles, BackupListener listener)
            throws IOException, InterruptedException {
        try (BackupFile target = new BackupFile(file)) {
            return backUp(target, serviceFiles, listener);
        }
    }

    @Override
    public Backup backUp(OutputStream out, Map<String, Bytes> serviceFiles, BackupListener listener)
            throws IOException, InterruptedException {
        return backUp(new BackupStream(out), serviceFiles, listener);
    }

    private Backup backUp(BackupTarget target, Map<String, Bytes> serviceFiles, BackupListener listener)
            throws IOException, InterruptedException {
        Blocking.requireMayWait();
        return backups.take(target, serviceFiles, listener);
    }

    @Override
    public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
        Map<ReplicaId, CompletableFuture<ReplicaStatus>> answers = new LinkedHashMap<>();
        for (ReplicaInfo replica : session.cluster().replicas()) {
            CompletableFuture<ReplicaStatus> answer = new ClientFuture<>();
            answers.put(replica.id(), calls.start(answer, () -> session.inspect(replica.id(), answer)));
        }
        return answers;
    }

    @Override
    public Optional<SignerException> probeSigner() {
        signer.ifPresent(ExternalSigner::probeIfIdle);
        return signer.flatMap(ExternalSigner::failure);
    }

    @Override
    public ClusterConfig cluster() {
        return session.cluster();
    }

    @Override
    public CompletableFuture<ClusterConfig> change(SignedChange change, boolean allowNoFaultTolerance) {
        if (!allowNoFaultTolerance && losesTolerance(change, session.cluster())) {
            throw new IllegalArgumentException(
                    "the next configuration tolerates no fault: add a successor before removing a replica, or call ClusterAdmin.allowNoFaultTolerance");
        }
        int length = change.encode().length();
        int most = session.cluster().limits().get(Limit.MAX_OPERATION_BYTES);
        if (length > most) {
            throw new IllegalArgumentException("a reconfiguration is sent as an operation, and this one has " + length
                    + " bytes: more than maxOperationBytes, " + most);
        }
        CompletableFuture<ClusterConfig> inForce = new ClientFuture<>();
        return calls.start(inForce, () -> session.change(change, inForce));
    }

    /** Judges the change's own text, because this client's configuration may be outdated. */
    private static boolean losesTolerance(SignedChange change, ClusterConfig inForce) {
        try {
            return inForce.f() > 0
                    && ClusterConfig.parse(new String(change.configuration().unsafeArray(), UTF_8))
                                    .f()
                            == 0;
        } catch (IllegalArgumentException | ConfigException e) {
            return false; // The future reports why the change is refused.
        }
    }

    @Override
    public List<ReplicaId> contradicted() {
        return session.contradicted();
    }

    @Override
    public Runnable beforeClose(Runnable action) {
        return calls.beforeClose(Objects.requireNonNull(action, "action"));
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            closeOnce();
        } else if (!threads.inEventLoop() && !calls.isInCloseAction()) {
            // The process may exit when this returns.
            Blocking.awaitUninterruptibly(disconnected, NettySession.LAST_CALLS.plus(STOP_TIMEOUT));
        }
    }

    private void closeOnce() {
        List<OpenCalls.Call> lastCalls = calls.close(Failures.of(Reason.CLOSED));
        session.abandonSigner();
        calls.execute(() -> {
            CompletableFuture<Void> _ = session.close(lastCalls).thenRun(() -> disconnected.complete(null));
        });
        if (threads.inEventLoop()) {
            CompletableFuture<Void> _ = disconnected.thenRun(this::release);
            return;
        }
        if (!lastCalls.isEmpty()) {
            Blocking.awaitUninterruptibly(disconnected, NettySession.LAST_CALLS);
        }
        Blocking.awaitUninterruptibly(disconnected, STOP_TIMEOUT);
        release();
    }

    private void release() {
        List<Runnable> left = new ArrayList<>();
        calls.failAll(Failures.of(Reason.CLOSED), left::add);
        if (!left.isEmpty()) { // The event loop is blocked, perhaps by a callback that these calls have, too.
            var _ = Blocking.runAside("quorate-client-closer", () -> left.forEach(Runnable::run), STOP_TIMEOUT);
        }
        disconnected.complete(null);
        threads.watchdog().remove(watched);
        threads.release();
    }
}
