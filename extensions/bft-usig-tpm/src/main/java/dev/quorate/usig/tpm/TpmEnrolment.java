package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigEnrolment;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Proves that a USIG's key is in a TPM whose maker has certified its endorsement key. The challenge is a {@link Credential} for
 * the Name that the challenger computes from the identity. That Name covers the key's attributes, which only a key that the TPM
 * has generated can have.
 *
 * <p>The answer is an HMAC of the binding under the credential's secret. The secret itself never leaves the owner's process.
 */
final class TpmEnrolment implements UsigEnrolment {
    private static final byte[] PURPOSE = Credential.label("quorate-usig-answer");

    private final SecureRandom random = new SecureRandom();
    private final Tpms tpms;

    TpmEnrolment(Tpms tpms) {
        this.tpms = tpms;
    }

    @Override
    public Bytes evidence(UsigContext context) throws IOException {
        try (Tpm tpm = tpms.of(context.directory())) {
            return new Endorsement(tpm, context.directory()).evidence();
        }
    }

    @Override
    public void useCertificates(UsigContext context, List<X509Certificate> certificates) throws IOException {
        Out evidence = new Out();
        try (Tpm tpm = tpms.of(context.directory())) {
            for (X509Certificate certificate : certificates) {
                evidence.bytes(certificate.getEncoded());
            }
            new Endorsement(tpm, context.directory()).use(Bytes.wrap(evidence.toArray()));
        } catch (CertificateEncodingException e) {
            throw new IllegalArgumentException("a certificate is malformed: get it from the TPM's maker again", e);
        }
    }

    /** Covers the key and not the certificate, because a maker may certify one key twice. */
    @Override
    public Digest device(Bytes evidence) {
        PublicKey ek = EkCertificate.of(evidence).leaf().getPublicKey();
        return Digest.sha256(EkType.of(ek).publicArea(ek));
    }

    @Override
    public Challenge challenge(
            UsigIdentity identity,
            Bytes evidence,
            Digest binding,
            List<X509Certificate> roots,
            List<X509Certificate> intermediates) {
        byte[] name = TpmIdentity.of(identity).layout().key().name();
        EkCertificate certificate = EkCertificate.of(evidence);
        String certifiedBy = certificate.verify(roots, intermediates, Instant.now());
        byte[] secret = new byte[Digest.LENGTH];
        random.nextBytes(secret);
        byte[] credential = Credential.make(certificate.leaf().getPublicKey(), name, secret, random);
        return new Challenge(Bytes.wrap(credential), answer(secret, binding), certifiedBy);
    }

    @Override
    public Bytes answer(UsigContext context, UsigIdentity identity, Digest binding, Bytes challenge)
            throws IOException {
        if (!Credential.isWellFormed(challenge.toArray())) {
            throw cannotAnswer("the challenge is malformed");
        }
        Bytes name = Bytes.wrap(TpmIdentity.of(identity).layout().key().name());
        // The state is replaced atomically, so it can be read without the lock that a running replica holds.
        int key = State.require(context.directory()).keyHandle();
        try (Tpm tpm = tpms.of(context.directory())) {
            if (!Commands.nameAt(tpm, key).equals(Optional.of(name))) {
                throw cannotAnswer("it does not have the USIG's key");
            }
            byte[] secret = new Endorsement(tpm, context.directory()).activate(key, challenge.toArray());
            if (secret.length != Digest.LENGTH) {
                throw cannotAnswer("the challenge is malformed");
            }
            return answer(secret, binding);
        }
    }

    private static Bytes answer(byte[] secret, Digest binding) {
        try {
            return Bytes.wrap(Credential.hmac(secret, new Out().bytes(PURPOSE).bytes(binding.toArray())));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    static IllegalArgumentException cannotAnswer(String reason) {
        return new IllegalArgumentException("the TPM cannot answer this challenge: " + reason
                + ". Ask for a new challenge; if the TPM was cleared or replaced, create a new card");
    }
}
