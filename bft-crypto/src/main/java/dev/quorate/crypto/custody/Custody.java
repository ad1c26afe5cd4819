package dev.quorate.crypto.custody;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.KeyCustodian;
import dev.quorate.crypto.SignatureVerifier;
import dev.quorate.crypto.SignerException;
import dev.quorate.crypto.plugin.Plugins;
import dev.quorate.crypto.threads.Schedulers;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Calls the custodian of one key with a deadline, which it enforces even if the plug-in ignores interrupts. Thread-safe. */
public final class Custody {
    /** Bounds the threads that a hung plug-in can keep. */
    private static final int MAX_CALLS = 16;

    private static final long POLL_MILLIS = 100;

    private final String reference;
    private final String location;
    private final Duration timeout;
    private final KeyCustodian custodian;
    private final ExecutorService threads = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), Schedulers.daemons("quorate-signer"));
    private final Semaphore calls = new Semaphore(MAX_CALLS, true);

    public Custody(String reference, Duration timeout) throws InvalidKeyException {
        String name = reference.substring(0, reference.indexOf(':'));
        this.reference = reference;
        this.location = reference.substring(name.length() + 1);
        this.timeout = timeout;
        this.custodian = Plugins.of(KeyCustodian.class)
                .filter(plugin -> plugin.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new InvalidKeyException("there is no plug-in '" + name
                        + "' for external keys: add its jar to the class path, or use one of "
                        + Plugins.of(KeyCustodian.class).map(KeyCustodian::name).toList()));
    }

    public Bytes publicKey() {
        return call(() -> custodian.publicKey(location), () -> true).orElseThrow(this::abandoned);
    }

    /** Returns a verified signature, or empty as soon as it is no longer wanted or the caller is interrupted. */
    Optional<byte[]> sign(SignatureVerifier key, byte[] message, BooleanSupplier isWanted) {
        return call(
                () -> {
                    byte[] signature = custodian
                            .sign(location, key.publicKey().encoded(), message.clone())
                            .clone();
                    if (!key.verify(message, signature)) {
                        throw new IOException("its signature is invalid. Check that the signer holds the key "
                                + key.publicKey().encoded().toHex());
                    }
                    return signature;
                },
                isWanted);
    }

    private <T> Optional<T> call(Callable<T> request, BooleanSupplier isWanted) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Future<T> answer = threads.submit(() -> {
            calls.acquire();
            try {
                return Objects.requireNonNull(request.call(), "the plug-in returned null");
            } finally {
                calls.release();
            }
        });
        try {
            return await(answer, deadline, isWanted);
        } catch (ExecutionException e) {
            throw failure(
                    e.getCause() instanceof IOException
                            ? e.getCause().getMessage()
                            : e.getCause().toString(),
                    e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } finally {
            answer.cancel(true);
        }
    }

    private <T> Optional<T> await(Future<T> answer, long deadline, BooleanSupplier isWanted)
            throws ExecutionException, InterruptedException {
        do {
            try {
                return Optional.of(answer.get(POLL_MILLIS, TimeUnit.MILLISECONDS));
            } catch (TimeoutException e) {
                if (System.nanoTime() - deadline >= 0) {
                    throw failure(
                            "no answer within " + timeout.toMillis()
                                    + " ms. Restart the signer, or raise timeoutMillis in the key file",
                            e);
                }
            }
        } while (isWanted.getAsBoolean());
        return Optional.empty();
    }

    SignerException abandoned() {
        return failure("the caller has stopped waiting", null);
    }

    SignerException failure(String problem, Throwable cause) {
        return new SignerException(reference, problem, cause);
    }

    void inBackground(Runnable task) {
        threads.execute(task);
    }
}
