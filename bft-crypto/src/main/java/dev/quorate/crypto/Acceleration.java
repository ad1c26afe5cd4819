package dev.quorate.crypto;

import dev.quorate.crypto.plugin.Ed25519Accelerator;
import dev.quorate.crypto.plugin.Plugins;
import dev.quorate.crypto.threads.Schedulers;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets an {@link Ed25519Accelerator} do the work of signers and verifiers. Whatever it refuses is judged again, so members with
 * and without one agree about every signature. Thread-safe.
 */
final class Acceleration {
    /** Loading native code takes longer than a short command signs and verifies. */
    static final int USES_BEFORE_LOADING = 200;

    private final Ed25519Accelerator accelerator;
    private final Executor background;
    private final AtomicLong uses = new AtomicLong();
    private volatile Optional<SignatureScheme> loaded = Optional.empty();

    Acceleration(Ed25519Accelerator accelerator, Executor background) {
        this.accelerator = accelerator;
        this.background = background;
    }

    /** With the accelerator on the class path, if there is one. */
    static Acceleration ofPlugin() {
        return new Acceleration(
                () -> Plugins.of(Ed25519Accelerator.class).findFirst().flatMap(Ed25519Accelerator::load),
                task -> Schedulers.runAside("quorate-accelerator", task));
    }

    Signer of(Signer usual, PrivateKey key) {
        Faster<Signer> faster = new Faster<>(scheme -> scheme.signer(key));
        return new Signer() {
            @Override
            public PublicKey publicKey() {
                return usual.publicKey();
            }

            @Override
            public boolean isExternal() {
                return usual.isExternal();
            }

            @Override
            public byte[] sign(byte[] message) {
                return faster.get().orElse(usual).sign(message);
            }
        };
    }

    SignatureVerifier of(SignatureVerifier usual) {
        Faster<SignatureVerifier> faster = new Faster<>(scheme ->
                scheme.verifier(new PublicKey(scheme.name(), usual.publicKey().encoded())));
        return new SignatureVerifier() {
            @Override
            public PublicKey publicKey() {
                return usual.publicKey();
            }

            @Override
            public boolean verify(byte[] message, byte[] signature) {
                Optional<SignatureVerifier> first = faster.get();
                return (first.isPresent() && first.get().verify(message, signature))
                        || usual.verify(message, signature);
            }
        };
    }

    private Optional<SignatureScheme> scheme() {
        if (uses.get() < USES_BEFORE_LOADING && uses.incrementAndGet() == USES_BEFORE_LOADING) {
            try {
                background.execute(() -> loaded = accelerator.load());
            } catch (OutOfMemoryError e) {
                uses.set(0); // The process has no thread to spare now.
            }
        }
        return loaded;
    }

    private interface Maker<T> {
        T by(SignatureScheme scheme) throws InvalidKeyException;
    }

    /** The accelerator's signer or verifier for one key, once it has been loaded. */
    private final class Faster<T> {
        private final Maker<T> maker;
        private volatile Optional<T> made = Optional.empty();

        Faster(Maker<T> maker) {
            this.maker = maker;
        }

        Optional<T> get() {
            if (made.isEmpty()) {
                scheme().ifPresent(this::make);
            }
            return made;
        }

        private void make(SignatureScheme scheme) {
            try {
                made = Optional.of(maker.by(scheme));
            } catch (InvalidKeyException e) {
                throw new IllegalStateException("an accelerator has to take the keys of the default scheme", e);
            }
        }
    }
}
