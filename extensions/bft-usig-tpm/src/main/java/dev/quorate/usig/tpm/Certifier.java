package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.CertifiedBytes;
import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.tpm.Tpm.Auth;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The commands that make a certificate. It keeps no session between calls, so several USIGs can share a TPM. */
final class Certifier {
    private final TpmIdentity identity;
    private final Layout layout;
    private final int keyHandle;
    private final TpmVerifier verifier;

    Certifier(TpmIdentity identity, int keyHandle) {
        this.identity = identity;
        this.layout = identity.layout();
        this.keyHandle = keyHandle;
        this.verifier = new TpmVerifier(identity);
    }

    /** Writes the message into the open slot, and freezes the slot by incrementing the counter. */
    void advance(Tpm tpm, long counter, Digest message) throws IOException {
        long value = identity.value(counter);
        int permit = Commands.startAuthSession(tpm, Spec.TPM_SE_POLICY);
        Commands.policyNv(
                tpm,
                layout.counter(),
                permit,
                Layout.parityMask(),
                Layout.PARITY_OFFSET,
                Layout.permitOperation(value));
        Commands.nvWrite(
                tpm, layout.slot(value), Auth.policy(permit), CertifiedBytes.of(identity.epoch(), counter, message));
        Commands.nvIncrement(tpm, layout.counter());
    }

    /** The message that {@link #advance} has written for this counter; empty if the slot holds anything else. */
    Optional<Digest> frozenMessage(Tpm tpm, long counter) throws IOException {
        byte[] slot;
        try {
            slot = Commands.nvRead(tpm, layout.slot(identity.value(counter)), CertifiedBytes.LENGTH);
        } catch (TpmException e) {
            if (e.code() == TpmException.TPM_RC_NV_UNINITIALIZED) {
                return Optional.empty(); // A reboot empties an orderly slot.
            }
            throw e;
        }
        return Optional.of(Digest.of(Arrays.copyOfRange(slot, slot.length - Digest.LENGTH, slot.length)))
                .filter(message -> Arrays.equals(slot, CertifiedBytes.of(identity.epoch(), counter, message)));
    }

    /** Certifies the frozen slot. This changes nothing in the TPM, so it can be repeated until the counter moves. */
    IssuedUi certify(Tpm tpm, long counter, Digest message) throws IOException {
        Backoff backoff = tpm.backoff();
        Optional<byte[]> certificate = audit(tpm, identity.value(counter));
        while (certificate.isEmpty()) {
            if (!backoff.pause()) {
                throw new UsigStateException(
                        UsigStateException.Reason.UNREACHABLE,
                        "the TPM at " + tpm.device() + " cannot certify while it has other sessions. "
                                + TpmException.BUSY);
            }
            tpm.flushLeftovers();
            certificate = audit(tpm, identity.value(counter));
        }
        UniqueIdentifier ui = new UniqueIdentifier(identity.epoch(), counter, Bytes.wrap(certificate.get()));
        if (!verifier.verify(message, ui)) {
            throw new IOException(
                    "the TPM at " + tpm.device() + " made a certificate that does not verify. Make sure that"
                            + " no copy of the USIG's directory is in use, and start the replica again");
        }
        return new IssuedUi(message, ui);
    }

    /** Empty if the TPM had another session. */
    private Optional<byte[]> audit(Tpm tpm, long value) throws IOException {
        int session = Commands.startAuthSession(tpm, Spec.TPM_SE_HMAC);
        Auth audit = Auth.audit(session);
        for (AuditedRead read : AuditedRead.CERTIFIED) {
            switch (read) {
                case COUNTER -> Commands.nvReadCounter(tpm, layout.counter(), audit);
                case SLOT -> Commands.nvRead(tpm, layout.slot(value), CertifiedBytes.LENGTH, audit);
                case SESSIONS -> {
                    if (activeSessions(tpm, audit) != 1) {
                        tpm.flushContext(session);
                        return Optional.empty();
                    }
                }
            }
        }
        return Optional.of(sign(tpm, session));
    }

    /** Checks that the TPM signs audits in the form that verifiers expect, before a counter depends on it. */
    void rehearse(Tpm tpm) throws IOException {
        int session = Commands.startAuthSession(tpm, Spec.TPM_SE_HMAC);
        activeSessions(tpm, Auth.audit(session));
        byte[] signed = sign(tpm, session);
        if (!TpmVerifier.isSessionAudit(signed)
                || !verifier.hasOwnersSigner(signed)
                || !verifier.hasSignature(signed)) {
            throw unsuitable(tpm, "signs audits");
        }
    }

    private byte[] sign(Tpm tpm, int session) throws IOException {
        byte[] signed = Commands.getSessionAuditDigest(tpm, keyHandle, session);
        tpm.flushContext(session);
        if (signed.length != TpmVerifier.CERTIFICATE_BYTES) {
            throw unsuitable(tpm, "signs audits");
        }
        return signed;
    }

    private static int activeSessions(Tpm tpm, Auth audit) throws IOException {
        In in = tpm.run(Command.GET_CAPABILITY, List.of(), List.of(audit), AuditedRead.sessionsQuery())
                .parameters();
        byte[] expected = AuditedRead.sessionsAnswer().toArray();
        if (!Arrays.equals(in.bytes(expected.length), expected)) {
            throw unsuitable(tpm, "reports its sessions");
        }
        int sessions = in.u32();
        in.end();
        return sessions;
    }

    private static IOException unsuitable(Tpm tpm, String what) {
        return new IOException(
                "the TPM at " + tpm.device() + " " + what + " in a form that the other replicas cannot verify."
                        + " Use another TPM, and report this one's model and firmware to Quorate's maintainers");
    }
}
