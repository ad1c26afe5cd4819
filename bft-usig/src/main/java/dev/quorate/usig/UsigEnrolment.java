package dev.quorate.usig;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * How a party proves to the others that its USIG is in a genuine device. The <i>owner</i> publishes {@link #evidence}. Each
 * <i>challenger</i> checks it and sends a {@link #challenge}, which only that device can {@link #answer}. A challenger needs
 * no device. Thread-safe.
 *
 * <p>Identities, evidence and challenges come from other parties. If one is malformed or does not verify, a method throws an
 * {@link IllegalArgumentException} whose message says what to do.
 */
public interface UsigEnrolment {
    /** The maximum size of evidence, a challenge or an answer. */
    int MAX_BYTES = 32 * 1024;

    /**
     * A challenge and its expected answer.
     *
     * @param message goes to the owner
     * @param expectedAnswer stays secret until the owner has answered
     * @param certifiedBy names the device and the root that vouches for it, in one human-readable line
     */
    record Challenge(Bytes message, Bytes expectedAnswer, String certifiedBy) {}

    /** Returns the certificates of the device that holds this USIG; empty if its maker has stored none. */
    Bytes evidence(UsigContext context) throws IOException;

    /**
     * Uses these certificates as the {@link #evidence} from now on, for a device whose maker publishes them instead of storing them in it.
     *
     * @param certificates the device's certificate, followed by any intermediates
     * @throws IllegalArgumentException if the first is not this device's, or this kind of USIG takes no certificates
     */
    default void useCertificates(UsigContext context, List<X509Certificate> certificates) throws IOException {
        throw new IllegalArgumentException("this kind of USIG takes no certificate from a file: leave it out");
    }

    /** Identifies the device that the evidence names, so that two replicas sharing a device are detected. Verifies nothing. */
    Digest device(Bytes evidence);

    /**
     * Verifies the evidence without using the network, and creates a fresh challenge for the device that holds the identity's
     * key.
     *
     * @param binding says whose USIG this is, such as the digest of a card. An answer is valid only for this binding
     * @param roots the makers that the challenger trusts
     * @param intermediates may complete a chain, but are not trusted
     */
    Challenge challenge(
            UsigIdentity identity,
            Bytes evidence,
            Digest binding,
            List<X509Certificate> roots,
            List<X509Certificate> intermediates);

    /**
     * Has the device answer a challenge, even while the USIG is open. The answer must reveal no secret of the device, whatever
     * the challenge is.
     *
     * @param binding the owner's own binding, never one that came with the challenge
     */
    Bytes answer(UsigContext context, UsigIdentity identity, Digest binding, Bytes challenge) throws IOException;
}
