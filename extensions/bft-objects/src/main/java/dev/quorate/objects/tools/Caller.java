package dev.quorate.objects.tools;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.client.Failures;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.core.runtime.Fates;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.tools.Refusal.Why;
import dev.quorate.objects.tools.ToolboxCalls.Later;
import dev.quorate.objects.tools.host.Waiter;
import dev.quorate.objects.tools.legacy.Leases;
import dev.quorate.objects.tools.legacy.Maps;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Sends the calls of one {@link Toolbox}, and moves the data of the earlier release when the replicas ask for that. */
final class Caller {
    /** The margin in a PBFT cluster with default limits. */
    static final Duration DEFAULT_MARGIN = Duration.ofSeconds(20);

    /** How often a call is sent if the replicas keep forgetting its session or its result. */
    private static final int ATTEMPTS = 8;

    private final BftClient client;
    private final String owner;
    private final Waiter waiter;
    private final Later calls;
    private final Waiters waiters;
    private final Releases releases = new Releases(this);

    /** The method that each earlier interface has got. */
    interface Mover {
        CompletableFuture<Boolean> move();
    }

    Caller(BftClient client, String owner, Waiter waiter) {
        this.client = client;
        this.owner = Arguments.shorten(String.valueOf(owner), Arguments.MAX_NAME_BYTES);
        this.waiter = waiter;
        this.calls = ObjectClient.of(ToolboxCalls.class, Later.class, client);
        this.waiters = Waiters.of(client);
    }

    BftClient client() {
        return client;
    }

    String owner() {
        return owner;
    }

    Waiter waiter() {
        return waiter;
    }

    Waiters waiters() {
        return waiters;
    }

    Releases releases() {
        return releases;
    }

    /** See {@link BftClient#beforeClose}, which a program's own proxy or mock may not know. */
    Runnable beforeClose(Runnable action) {
        try {
            return Objects.requireNonNullElse(client.beforeClose(action), () -> {});
        } catch (UnsupportedOperationException e) {
            return () -> {};
        }
    }

    /** Logs a failure that no caller is told of. Names of objects may come from anybody, so they cannot begin a line. */
    void warn(Waiter.LeaseFailure failure, long fencing, String message) {
        waiter.warn(failure, fencing, message.replaceAll("\\p{Cc}", "?"));
    }

    /**
     * How much longer the replicas must keep a lease than its holder counts on it. A faulty primary can start the lease one permitted
     * skew early, and end it one skew early. In PBFT, one correct replica checks both times. In MinBFT, two may, whose clocks differ
     * by less than a third skew.
     */
    Duration margin() {
        try {
            ClusterConfig cluster = client.cluster();
            Limits limits = cluster.limits();
            return Duration.ofMillis(limits.get(Limit.MAX_CLOCK_SKEW))
                    .multipliedBy(cluster.protocol() == Protocol.PBFT ? 2 : 3);
        } catch (UnsupportedOperationException e) {
            return DEFAULT_MARGIN;
        }
    }

    <T> CompletableFuture<T> send(Function<Later, CompletableFuture<T>> call) {
        return recover(
                call.apply(calls),
                failure -> refusal(failure, Why.MOVING).isPresent()
                        ? move(movers()).thenCompose(done -> call.apply(calls))
                        : CompletableFuture.failedFuture(failure));
    }

    /** Sends a call that is safe to retry. It is sent again if the cluster answers, but has forgotten its session or its result. */
    <T> CompletableFuture<T> sendIdempotent(Function<Later, CompletableFuture<T>> call) {
        return sendIdempotent(call, ATTEMPTS);
    }

    private <T> CompletableFuture<T> sendIdempotent(Function<Later, CompletableFuture<T>> call, int attempts) {
        return recover(
                send(call),
                failure -> attempts > 1 && isForgotten(failure)
                        ? Fates.amend(sendIdempotent(call, attempts - 1), Fates::afterUnknown)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Like {@link CompletableFuture#exceptionallyCompose}, but cancelling the result cancels the attempt that is under way. */
    static <T> CompletableFuture<T> recover(CompletableFuture<T> call, Function<Throwable, CompletableFuture<T>> next) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        UnaryOperator<CompletableFuture<T>> cancellable = attempt -> {
            var _ = over.thenRun(() -> attempt.cancel(false));
            return attempt;
        };
        CompletableFuture<T> result = cancellable.apply(call).exceptionallyCompose(next.andThen(cancellable));
        var _ = result.handle((value, failure) -> result.isCancelled() && over.complete(null));
        return result;
    }

    /** Sends a call, and waits for its result. */
    <T> T call(Function<Later, CompletableFuture<T>> call) {
        return join(() -> send(call));
    }

    /** Sends a call that only reads, and waits for its result. */
    <T> T read(Function<Later, CompletableFuture<T>> call) {
        return join(() -> sendIdempotent(call));
    }

    /**
     * Repeats a step until it gives a result. All steps share one {@code clientTimeoutMillis}, and none begins after an interrupt.
     *
     * @param hasEffects whether a step without a result has changed something, which a later failure must admit
     */
    <T> T inSteps(boolean hasEffects, Supplier<Optional<T>> step) {
        long deadline = waiter.deadline(limits().period(Limit.CLIENT_TIMEOUT));
        Optional<T> result = step.get();
        try {
            while (result.isEmpty()) {
                if (Thread.currentThread().isInterrupted()) {
                    throw Failures.interrupted().withFate(InvocationException.Fate.NO_EFFECT);
                } else if (waiter.now() >= deadline) {
                    throw new InvocationException(
                                    Reason.TIMEOUT,
                                    "the method's calls took longer than clientTimeoutMillis: call it again")
                            .withFate(InvocationException.Fate.NO_EFFECT);
                }
                result = step.get();
            }
            return result.get();
        } catch (InvocationException e) {
            throw hasEffects ? Fates.amend(e, Fates.afterUnknown(e)) : e;
        }
    }

    private Limits limits() {
        try {
            return client.cluster().limits();
        } catch (UnsupportedOperationException e) {
            return Limits.defaults();
        }
    }

    private List<Mover> movers() {
        return Stream.of(Leases.class, Maps.class, dev.quorate.objects.tools.legacy.Counters.class)
                .map(earlier -> ObjectClient.of(earlier, Mover.class, client))
                .toList();
    }

    private static CompletableFuture<Void> move(List<Mover> movers) {
        return movers.stream()
                .map(Mover::move)
                .reduce((one, other) -> one.thenCombine(other, Boolean::logicalAnd))
                .orElseThrow()
                .thenCompose(isDone -> isDone ? CompletableFuture.completedFuture(null) : move(movers));
    }

    /** The refusal with which a future has failed, if it has this reason. */
    static Optional<Refusal> refusal(Throwable failure, Why why) {
        return cause(failure) instanceof Refusal refusal && refusal.why() == why
                ? Optional.of(refusal)
                : Optional.empty();
    }

    /** The failure of a future, without the wrapper that later stages add. */
    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    /** Makes a call as {@link Blocking#join} does, and throws what the user is to get. */
    static <T> T join(Supplier<CompletableFuture<T>> call) {
        return forUser(() -> Blocking.join(call));
    }

    /** Returns the result of a call that has ended, or throws what the user is to get. */
    static <T> T resultOf(CompletableFuture<T> ended) {
        return forUser(() -> Blocking.resultOf(ended));
    }

    private static <T> T forUser(Supplier<T> result) {
        try {
            return result.get();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Refusal refusal) {
                throw refusal.forUser();
            }
            throw e.getCause() instanceof RuntimeException failure ? Blocking.withCallersStack(failure) : e;
        }
    }

    static boolean isForgotten(Throwable failure) {
        return cause(failure) instanceof InvocationException e && e.reason().isForgotten();
    }

    /** Whether the same call may succeed later. */
    static boolean isPassing(Throwable failure) {
        return cause(failure) instanceof InvocationException e
                && (e.reason() == Reason.TIMEOUT
                        || e.reason() == Reason.OVERLOADED
                        || e.reason().isForgotten());
    }

    /** Makes a call that is safe to retry, until it has an answer. Throws if one fails after {@code deadline}. */
    <T> T untilKnown(Function<Later, CompletableFuture<T>> call, long deadline) throws InterruptedException {
        Blocking.requireMayWait();
        boolean mayHaveRun = false;
        while (true) {
            CompletableFuture<T> answer = sendIdempotent(call);
            waiter.await(answer, Waiter.NEVER);
            try {
                return resultOf(answer);
            } catch (InvocationException e) {
                if (!isPassing(e) || waiter.now() >= deadline) {
                    throw mayHaveRun ? Fates.amend(e, Fates.afterUnknown(e)) : e;
                }
                mayHaveRun |= e.fate() != InvocationException.Fate.NO_EFFECT;
                waiter.pauseUntil(Math.min(deadline, waiter.deadline(Feed.RETRY)));
            }
        }
    }
}
