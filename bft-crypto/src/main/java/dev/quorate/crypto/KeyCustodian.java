package dev.quorate.crypto;

import java.io.IOException;

/**
 * A plug-in that signs with Ed25519 keys outside this process. It is found through {@link java.util.ServiceLoader}, by the name in an
 * {@linkplain ExternalKey external key}'s reference, {@code NAME:LOCATION}.
 *
 * <p>Quorate calls it on several threads of its own, verifies each signature, and retries after a failure. It interrupts a call at its
 * deadline, and the call should then end. Exception messages are logged, so they should name a remedy, and no secret.
 */
public interface KeyCustodian {
    /** Returns the name with which references begin, such as {@code ssh-agent}. */
    String name();

    /** Returns the 32 bytes of the public key at a location. Called only when a key file is created. */
    Bytes publicKey(String location) throws IOException;

    /** Returns the 64-byte signature of RFC 8032, section 5.1.6. A message has at most 1,024 bytes. */
    byte[] sign(String location, Bytes publicKey, byte[] message) throws IOException;
}
