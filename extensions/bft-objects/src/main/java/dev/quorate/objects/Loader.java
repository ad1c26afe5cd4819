package dev.quorate.objects;

import dev.quorate.core.BftClient;
import dev.quorate.objects.call.RemoteMethod;
import dev.quorate.objects.load.Load;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends many rows to a method that takes a list. It sizes its batches so that other clients go on, keeps several in flight, retries, and
 * resumes after a crash without losing or repeating a row. Immutable.
 *
 * <pre>{@code
 * Loader.of(Register.class, Register::addAll).load(client, blocks, Path.of("blocks.progress"));
 * }</pre>
 *
 * <p>Each run begins with an empty list. A batch that the method refuses is split until one row is left, so rows may arrive in another order,
 * unless you call {@link #inOrder}.
 *
 * @param <R> the type of the rows
 * @since 3.0
 */
public final class Loader<R> {
    /** A reference to the method, such as {@code Register::addAll}. */
    @FunctionalInterface
    public interface Adder<T, R> {
        void add(T object, List<R> rows) throws Exception;
    }

    /** The service does not accept a row, which has therefore had no effect. The cause is what the call threw. */
    public static final class RefusedRowException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final long number;

        /** For internal use only. */
        public RefusedRowException(long number, Exception cause) {
            super("row " + number + ": " + cause, cause);
            this.number = number;
        }

        /** Returns the row's place in the input, from 1. */
        public long number() {
            return number;
        }
    }

    private final Load.Settings settings;
    private final LongConsumer progress;

    private Loader(Load.Settings settings, LongConsumer progress) {
        this.settings = settings;
        this.progress = progress;
    }

    /**
     * Returns a loader that feeds this method.
     *
     * @throws UnfitException unless the method writes, and its only parameter is a {@code List}
     */
    public static <T, R> Loader<R> of(Class<T> type, Adder<T, R> method) {
        List<Method> called = new ArrayList<>();
        try {
            method.add(
                    type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, target, _) -> {
                        called.add(target);
                        throw new CancellationException();
                    })),
                    List.of());
        } catch (Exception e) {
            // The call has only been noted.
        }
        RemoteMethod remote = RemoteMethod.of(type).stream()
                .filter(each -> called.contains(each.method()))
                .findFirst()
                .orElseThrow(() -> new UnfitException("pass a reference to a method of " + type.getSimpleName()));
        return new Loader<>(new Load.Settings(remote, false, Optional.empty()), _ -> {});
    }

    /** Returns a loader that sends one batch at a time. Use it if a row depends on an earlier one, or replaces it. */
    public Loader<R> inOrder() {
        return new Loader<>(new Load.Settings(settings.method(), true, settings.skipped()), progress);
    }

    /** Returns a loader that tells a listener of each row that the service refuses, and goes on without it. */
    public Loader<R> skippingRefused(Consumer<RefusedRowException> listener) {
        return new Loader<>(
                new Load.Settings(settings.method(), settings.isOrdered(), Optional.of(listener)), progress);
    }

    /** Returns a loader that tells a listener after each batch how many rows have been loaded. */
    public Loader<R> reportingTo(LongConsumer listener) {
        return new Loader<>(settings, listener);
    }

    /**
     * Loads the rows, or those that earlier runs have left, and returns how many all runs have loaded. Whatever it throws, call it again with
     * the same client identity and the same arguments to go on.
     *
     * @param rows read once, in the same order in each run. A null is no row, but has a number
     * @param progressFile records what has been sent. It is kept, so that a finished load is not repeated
     * @throws RefusedRowException once the batches in flight have ended
     * @throws IOException if the rows differ from an earlier run's, that run's outcomes have expired, or the cluster makes no progress
     */
    public long load(BftClient client, Iterable<? extends @Nullable R> rows, Path progressFile)
            throws IOException, InterruptedException {
        return new Load(client, settings, progress).run(rows.iterator(), "", progressFile);
    }
}
