package dev.quorate.crypto.plugin;

import dev.quorate.crypto.SignatureScheme;
import java.util.Optional;

/**
 * Speeds up the default signature scheme on one machine, without changing any of its results. {@code bft-crypto-native} plugs
 * one in through {@link java.util.ServiceLoader}.
 */
public interface Ed25519Accelerator {
    /**
     * Loads a scheme that takes the default one's private keys and signs according to RFC 8032. It may refuse signatures that the
     * default accepts, but must never accept one that the default refuses. Returns empty if it does not run on this machine.
     * Loading may be slow.
     */
    Optional<SignatureScheme> load();
}
