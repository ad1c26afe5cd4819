package dev.quorate.crypto.custody;

import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.SignatureVerifier;
import dev.quorate.crypto.Signer;
import dev.quorate.crypto.SignerException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Signs with an {@link ExternalKey}, and blocks meanwhile. Thread-safe.
 */
public final class ExternalSigner implements Signer {
    /** How many handshakes may wait for one key, each on a thread. More fail at once. */
    public static final int MAX_HANDSHAKES = 16;

    private static final byte[] PROBE = "quorate-probe\0".getBytes(StandardCharsets.US_ASCII);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Grows with the process's own keys only. */
    private static final Map<ExternalKey, Shared> SHARED = new ConcurrentHashMap<>();

    /** The state of one key, common to its handshakes and to the messages of all epochs. */
    private static final class Shared {
        private final Custody custody;
        private final Lock handshakes = new ReentrantLock(true);
        private final Semaphore handshakeSlots = new Semaphore(MAX_HANDSHAKES);
        private final AtomicBoolean isProbing = new AtomicBoolean();
        private volatile Optional<SignerException> failure = Optional.empty();
        private volatile long usedNanos = System.nanoTime() - IDLE_NANOS;

        /** Guarded by {@link #handshakes}. */
        private long nextHandshakeNanos = System.nanoTime();

        private Shared(ExternalKey key) throws InvalidKeyException {
            custody = new Custody(key.reference(), key.timeout());
        }
    }

    private final Shared shared;
    private final SignatureVerifier verifier;

    /** Empty if the first failure is final. */
    private volatile Optional<BooleanSupplier> retries = Optional.empty();

    private ExternalSigner(Shared shared, SignatureVerifier verifier) {
        this.shared = shared;
        this.verifier = verifier;
    }

    /** Creates a signer whose signatures satisfy {@code scheme}. Does not contact the custodian. */
    public static ExternalSigner of(ExternalKey key, SignatureScheme scheme) throws InvalidKeyException {
        if (!SHARED.containsKey(key)) {
            SHARED.putIfAbsent(key, new Shared(key));
        }
        return new ExternalSigner(SHARED.get(key), scheme.verifier(new PublicKey(scheme.name(), key.publicKey())));
    }

    @Override
    public PublicKey publicKey() {
        return verifier.publicKey();
    }

    @Override
    public boolean isExternal() {
        return true;
    }

    /**
     * Makes {@link #sign} wait out failures while the condition holds. A protocol's step cannot be undone, so a member pauses until
     * its signer is back.
     */
    public void retryWhile(BooleanSupplier isRunning) {
        retries = Optional.of(isRunning);
    }

    @Override
    public byte[] sign(byte[] message) {
        while (true) {
            try {
                return attempt(message, retries.orElse(() -> true));
            } catch (SignerException e) {
                if (retries.filter(BooleanSupplier::getAsBoolean).isEmpty()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                pauseUntil(System.nanoTime() + RETRY_NANOS);
            }
        }
    }

    /**
     * Signs for a TLS handshake, which anyone can start. Handshakes take turns, and each is followed by a pause as long as itself. So
     * a vote waits behind at most one, and votes keep half of the signer's time.
     */
    public byte[] signHandshake(byte[] transcript) {
        if (!shared.handshakeSlots.tryAcquire()) {
            throw shared.custody.failure("too many handshakes are waiting", null);
        }
        shared.handshakes.lock();
        try {
            return attemptAfterPause(transcript);
        } finally {
            shared.handshakes.unlock();
            shared.handshakeSlots.release();
        }
    }

    private byte[] attemptAfterPause(byte[] transcript) {
        pauseUntil(shared.nextHandshakeNanos);
        long began = System.nanoTime();
        try {
            return attempt(transcript, () -> true);
        } finally {
            long ended = System.nanoTime();
            shared.nextHandshakeNanos = ended + (ended - began);
        }
    }

    private static void pauseUntil(long nanos) {
        while (nanos - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(nanos - System.nanoTime());
        }
    }

    /** Throws a {@link SignerException} unless the key signs now. */
    public void test() {
        attempt(PROBE, () -> true);
    }

    /** Tests an idle signer in the background, so that {@link #failure} stays current. */
    public void probeIfIdle() {
        if (System.nanoTime() - shared.usedNanos >= IDLE_NANOS && shared.isProbing.compareAndSet(false, true)) {
            shared.custody.inBackground(() -> {
                try {
                    test();
                } catch (SignerException e) {
                    // The attempt has recorded it.
                } finally {
                    shared.isProbing.set(false);
                }
            });
        }
    }

    /** Returns why the last attempt to sign with this key failed, or empty if it succeeded. */
    public Optional<SignerException> failure() {
        return shared.failure;
    }

    private byte[] attempt(byte[] message, BooleanSupplier isWanted) {
        shared.usedNanos = System.nanoTime();
        Optional<byte[]> signature;
        try {
            signature = shared.custody.sign(verifier, message, isWanted);
        } catch (SignerException e) {
            shared.failure = Optional.of(e);
            throw e;
        }
        signature.ifPresent(valid -> shared.failure = Optional.empty());
        return signature.orElseThrow(shared.custody::abandoned);
    }
}
