package dev.quorate.objects;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.BftClient;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.PredictingService;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.backup.OpenedBackup;
import dev.quorate.core.map.FailedAssertionException;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.service.DueTimers;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.core.wrapper.ServiceWrapper;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.threads.Schedulers;
import dev.quorate.objects.local.LocalHost;
import dev.quorate.objects.local.ProgressLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * A client for unit tests. It calls one service in this process, with no cluster and no store. Calls are encoded, checked and
 * rolled back as in a cluster, and idempotency keys, watches and timers work. The service runs in its newest version, at the
 * newest feature level, unless it is {@linkplain #open opened from a backup}. Proofs and receipts need a {@code TestCluster}. Thread-safe.
 *
 * <pre>{@code
 * LocalClient client = LocalClient.of(ObjectService.of(Accounts.class, Ledger::new));
 * Accounts accounts = ObjectClient.of(Accounts.class, client);
 * }</pre>
 */
public final class LocalClient implements BftClient {
    private static final ScheduledExecutorService TIMER = Schedulers.named("quorate-local-timer");

    private final LocalHost host;
    private final ClientId self;

    private final boolean ownsBackup;
    private final boolean readsLocally;

    private LocalClient(LocalHost host, ClientId self, boolean ownsBackup) {
        this(host, self, ownsBackup, false);
    }

    private LocalClient(LocalHost host, ClientId self, boolean ownsBackup, boolean readsLocally) {
        this.readsLocally = readsLocally;
        this.ownsBackup = ownsBackup;
        this.host = host;
        this.self = self;
    }

    /**
     * Creates client 0 of a service, with a new cluster's feature level and limits, including its call budget. The agreed time stays
     * at 2030-01-01T00:00:00Z until {@link #advance} moves it.
     */
    public static LocalClient of(ReplicatedService service) {
        return of(service, CallRules.newest());
    }

    /** Creates client 0 of a service under exactly these rules, such as {@linkplain CallRules#of those of your cluster}. */
    public static LocalClient of(ReplicatedService service, CallRules rules) {
        return new LocalClient(new LocalHost(service, rules, Optional.empty()), new ClientId(0), false);
    }

    /**
     * Creates client 0 of a service with a backup's state, time, versions, limits and client names. The file is only read, and its
     * configuration is trusted. Close this client to delete its copy of the state in {@code java.io.tmpdir}.
     *
     * @param service in its initial state
     * @throws IOException if the file is damaged, or the service cannot read its state
     */
    public static LocalClient open(Path backup, ReplicatedService service) throws IOException {
        OpenedBackup opened = OpenedBackup.open(backup, service, new ProgressLog());
        return new LocalClient(
                new LocalHost(service, CallRules.of(opened.config()), Optional.of(opened)), new ClientId(0), true);
    }

    /**
     * Prepares to apply an export's entries to the backup, from the first that it lacks. Requires {@code bft-operator}.
     *
     * @throws IOException if the export is edited, truncated or of another cluster
     * @throws IllegalStateException unless this is the first replay on an {@linkplain #open opened} backup of a service with a journal
     */
    public JournalReplay replay(Path export) throws IOException {
        synchronized (host) {
            host.requireOpen();
            if (host.backup.isEmpty() || host.hasReplay) {
                throw new IllegalStateException("open a backup for each replay, with LocalClient.open");
            }
            JournalReplay replay = new JournalReplay(host, host.backup.get().config(), export);
            host.hasReplay = true;
            return replay;
        }
    }

    /**
     * Rehearses the migrations of an {@linkplain #open opened} backup up to this service version. If that adds or ends indexes, the time
     * then advances by a millisecond for each of their steps.
     *
     * @throws IllegalStateException if one fails, with the service's exception as its cause. The state is then undefined
     */
    public void migrateTo(int serviceVersion) {
        synchronized (host) {
            host.hasLeftJournal = true;
            host.migrateTo(serviceVersion);
            Optional<ObjectService> objects = ServiceWrapper.find(host.service, ObjectService.class);
            while (host.rules.limits().get(Limit.TIMERS_PER_BATCH) > 0
                    && objects.filter(own -> own.timers().hasSteps()).isPresent()) {
                advance(Duration.ofMillis(1));
            }
        }
        wakeWatches();
    }

    /** Changes a limit for later calls, as a reconfiguration does. The journal does not record limits, so a replay may need this. It then trusts all limits. */
    public void setLimit(Limit limit, int value) {
        synchronized (host) {
            host.rules = new CallRules(host.rules.level(), host.rules.limits().with(limit, value));
            host.hasStatedLimits = true;
        }
    }

    /** Returns another client of the same service. */
    public LocalClient as(int client) {
        return new LocalClient(host, new ClientId(client), false);
    }

    /** Returns another client of the same service, which has this {@linkplain Agreed#clientName name} from now on. */
    public LocalClient as(int client, String name) {
        synchronized (host) {
            host.names.put(new ClientId(client), name);
        }
        return as(client);
    }

    /** Returns the agreed time that the service sees. Compute a test's deadlines from it, and not from {@link Instant#now}. */
    public Instant now() {
        synchronized (host) {
            return host.now;
        }
    }

    /** Moves the agreed time forward in one step, and fires the timers that become due. A timer that fails is logged, and retried later. */
    public void advance(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("the agreed time never goes back");
        }
        synchronized (host) {
            host.now = host.now.plus(time);
            fireDueTimers();
        }
        wakeWatches();
    }

    /** Each timer gets a position of its own. */
    private void fireDueTimers() {
        host.requireOpen();
        host.hasLeftJournal = true;
        host.afterOperation();
        for (Optional<Operation> due = nextDue(); due.isPresent(); due = nextDue()) {
            TimerSource timers = host.timers.orElseThrow();
            Operation timer = host.asServiceSees(due.get());
            host.position = timer.sequenceNumber();
            try {
                timers.remove(timer);
            } catch (Exception e) {
                throw new IllegalStateException("the service cannot remove a timer: correct its TimerSource", e);
            }
            try {
                host.inScope(() -> {
                    timers.fire(timer);
                    return null;
                });
            } catch (Exception e) {
                LoggerFactory.getLogger(LocalClient.class)
                        .warn(
                                "The service failed in " + timers.nameOf(timer.bytes()),
                                e instanceof FailedAssertionException failed ? failed.error() : e);
            }
            host.afterOperation();
        }
    }

    private Optional<Operation> nextDue() {
        SequenceNumber at = host.position.next();
        return host.timers.flatMap(timers -> DueTimers.next(timers, at, agreed(at, Bytes.EMPTY), host.rules, 0));
    }

    private void wakeWatches() {
        CompletableFuture<Void> waiting;
        synchronized (host) {
            waiting = host.nextCall;
            host.nextCall = new CompletableFuture<>();
        }
        waiting.complete(null);
    }

    /** Executes an operation. If the service fails, its exception becomes the cause of the {@link InvocationException}. */
    @Override
    public CompletableFuture<byte[]> invoke(byte[] operation) {
        CompletableFuture<byte[]> result;
        synchronized (host) {
            host.rules.limits().requireOperationFits(operation.length);
            fireDueTimers();
            host.position = host.position.plus(1);
            result = unlessTooLarge(answer(() -> host.execute(agree(Bytes.copyOf(operation)))));
            fireDueTimers();
        }
        wakeWatches();
        return result;
    }

    private CompletableFuture<byte[]> unlessTooLarge(CompletableFuture<byte[]> answer) {
        byte[] result = answer.isCompletedExceptionally() ? null : answer.join();
        return result != null && result.length > host.rules.maxResultBytes()
                ? CompletableFuture.failedFuture(new InvocationException(
                        InvocationException.Reason.RESULT_TOO_LARGE, "the result exceeds the limit maxResultBytes"))
                : answer;
    }

    private Operation agree(Bytes operation) throws Exception {
        Operation proposed = operation(operation, Bytes.EMPTY);
        Optional<PredictingService> predictor = ServiceWrapper.find(host.service, PredictingService.class);
        if (predictor.isEmpty()) {
            return proposed;
        }
        Bytes prediction = Bytes.copyOf(predictor.get().predict(List.of(proposed)));
        int most = host.rules.limits().get(Limit.MAX_PREDICTION_BYTES);
        if (prediction.length() > most) {
            throw new IllegalStateException(
                    "a prediction of " + prediction.length() + " bytes exceeds the limit maxPredictionBytes, " + most);
        }
        return operation(operation, prediction);
    }

    private AgreedValues agreed(SequenceNumber at, Bytes prediction) {
        return new AgreedValues(
                host.now,
                Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(at.value()).array()),
                prediction);
    }

    private Operation operation(Bytes bytes, Bytes prediction) {
        return host.asServiceSees(
                Operation.of(self, host.position, bytes, host.rules).inBatch(agreed(host.position, prediction), 0));
    }

    static <T> CompletableFuture<T> answer(Callable<T> question) {
        try {
            return CompletableFuture.completedFuture(question.call());
        } catch (FailedAssertionException e) {
            // No replica logs it here.
            return CompletableFuture.failedFuture(
                    InvocationException.refused(e.reason()).initCause(e.error()));
        } catch (OperationRefusedException e) {
            return CompletableFuture.failedFuture(InvocationException.refused(e.reason()));
        } catch (Exception e) {
            return CompletableFuture.failedFuture(
                    new InvocationException(InvocationException.Reason.SERVICE_FAILED, "the service threw " + e)
                            .initCause(e));
        }
    }

    /** Acts like {@link #invoke}, as in a cluster without fast reads. On a backup, it fires no timer and takes no position. */
    @Override
    public CompletableFuture<byte[]> read(byte[] operation) {
        if (readsLocally) {
            return readLocally(operation);
        } else if (host.backup.isEmpty()) {
            return invoke(operation);
        }
        synchronized (host) {
            host.requireOpen();
            return answer(() -> host.execute(agree(Bytes.copyOf(operation))));
        }
    }

    private CompletableFuture<byte[]> readLocally(byte[] operation) {
        synchronized (host) {
            host.requireOpen();
            host.rules.limits().requireOperationFits(operation.length);
            Operation read = host.asServiceSees(Operation.ofFastRead(self, host.position, Bytes.copyOf(operation)));
            return unlessTooLarge(
                    answer(() -> host.inScope(() -> host.service.read(read)).value()));
        }
    }

    /**
     * Returns a view whose reads are local, whatever the replica's number. As in a cluster, they go to {@link ReplicatedService#read},
     * and fail if they need the agreed time, random numbers or a prediction.
     */
    @Override
    public BftClient readingFrom(int replica) {
        return new LocalClient(host, self, false, true);
    }

    @Override
    public CompletableFuture<MapChanges> watch(KeyRange range) {
        synchronized (host) {
            return changes(range, host.position);
        }
    }

    @Override
    public CompletableFuture<MapChanges> watch(KeyRange range, SequenceNumber after, Duration wait) {
        CompletableFuture<MapChanges> told = new CompletableFuture<>();
        tell(told, range, after);
        Future<?> timeout = TIMER.schedule(
                () -> told.complete(new MapChanges(List.of(), after, false)),
                TimeUnit.NANOSECONDS.convert(wait),
                TimeUnit.NANOSECONDS);
        var _ = told.whenComplete((changes, failure) -> timeout.cancel(false));
        return told;
    }

    private void tell(CompletableFuture<MapChanges> told, KeyRange range, SequenceNumber after) {
        CompletableFuture<MapChanges> found;
        CompletableFuture<Void> nextCall;
        synchronized (host) {
            found = changes(range, after);
            nextCall = host.nextCall;
        }
        var _ = found.whenComplete((changes, failure) -> {
            if (failure != null) {
                told.completeExceptionally(failure);
            } else if (changes.hasGap() || !changes.changes().isEmpty()) {
                told.complete(changes);
            } else if (!told.isDone()) {
                var unusedToo = nextCall.thenRun(() -> tell(told, range, changes.position()));
            }
        });
    }

    private CompletableFuture<MapChanges> changes(KeyRange range, SequenceNumber after) {
        return answer(() -> {
            host.requireOpen();
            if (!(ForwardingService.unwrap(host.service) instanceof MapService service)) {
                throw new OperationRefusedException("the service has no map");
            }
            return host.inScope(
                    () -> service.serviceMap().changes(self, range, SequenceNumber.ZERO, after, host.position));
        });
    }

    @Override
    public CompletableFuture<Receipt> invokeWithReceipt(byte[] operation) {
        throw new UnsupportedOperationException(
                "a LocalClient has no replicas that could sign receipts or proofs: use a TestCluster of bft-junit");
    }

    /** Returns an empty map, because there are no replicas. */
    @Override
    public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
        return Map.of();
    }

    @Override
    public void close() {
        synchronized (host) {
            try {
                if (ownsBackup) {
                    host.isClosed = true;
                    host.backup.orElseThrow().close();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
