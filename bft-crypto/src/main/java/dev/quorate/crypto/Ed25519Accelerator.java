package dev.quorate.crypto;

import java.util.Optional;

/**
 * Speeds up the default signature scheme on one machine, without changing any of its results. {@code bft-crypto-native} plugs
 * one in through {@link java.util.ServiceLoader}.
 */
public interface Ed25519Accelerator {
    /**
     * A scheme that takes the default one's private keys and signs by RFC 8032. It may refuse signatures that the default
     * accepts, but must never accept one that the default refuses. Empty if it does not run on this machine. May take a while.
     */
    Optional<SignatureScheme> load();
}
