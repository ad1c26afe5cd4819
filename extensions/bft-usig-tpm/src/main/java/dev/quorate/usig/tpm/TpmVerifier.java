package dev.quorate.usig.tpm;

import dev.quorate.crypto.Digest;
import dev.quorate.usig.CertifiedBytes;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigVerifier;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;

/**
 * Verifies certificates without a TPM and without state. A certificate is the TPMS_ATTEST of an audit session, followed by r
 * and s. The verifier computes the digest that the {@linkplain AuditedRead#CERTIFIED audited reads} must give.
 *
 * <p>The clock, the firmware's version and the flag {@code exclusiveSession} are signed, but play no part.
 */
final class TpmVerifier implements UsigVerifier {
    static final int CERTIFICATE_BYTES = 168;

    private static final int SIGNER_OFFSET = 6;
    private static final int EXTRA_DATA_OFFSET = 42;
    private static final int DIGEST_OFFSET = 70;

    private final TpmIdentity identity;
    private final List<AuditedRead> reads;
    private final IntFunction<byte[]> names;
    private final ECPublicKeyParameters key;

    TpmVerifier(TpmIdentity identity) {
        this(identity, AuditedRead.CERTIFIED, identity.layout()::name);
    }

    /** Other reads and other names of the indices are for tests which show that each one is needed. */
    TpmVerifier(TpmIdentity identity, List<AuditedRead> reads, IntFunction<byte[]> names) {
        this.identity = identity;
        this.reads = List.copyOf(reads);
        this.names = names;
        key = identity.layout().key().publicKey();
    }

    @Override
    public boolean verify(Digest message, UniqueIdentifier ui) {
        byte[] certificate = ui.certificate().toArray();
        return ui.epoch() == identity.epoch()
                && ui.counter() <= UniqueIdentifier.MAX_COUNTER
                && isSessionAudit(certificate)
                && hasOwnersSigner(certificate)
                && hasAuditDigest(certificate, ui.counter(), message)
                && hasSignature(certificate);
    }

    /** Checks length, magic number and type. The other checks rely on the length. */
    static boolean isSessionAudit(byte[] certificate) {
        return certificate.length == CERTIFICATE_BYTES
                && has(certificate, 0, new Out().u32(Spec.TPM_GENERATED_VALUE).u16(Spec.TPM_ST_ATTEST_SESSION_AUDIT))
                && has(certificate, EXTRA_DATA_OFFSET, new Out().empty());
    }

    /** TPM2_Clear can set a counter back. It destroys the keys of the owner hierarchy, but not those of the others. */
    boolean hasOwnersSigner(byte[] certificate) {
        return has(
                certificate,
                SIGNER_OFFSET,
                new Out().sized(identity.layout().key().qualifiedName()));
    }

    boolean hasAuditDigest(byte[] certificate, long counter, Digest message) {
        return has(certificate, DIGEST_OFFSET, new Out().sized(auditDigest(counter, message)));
    }

    boolean hasSignature(byte[] certificate) {
        return SigningKey.hasSigned(key, certificate);
    }

    byte[] auditDigest(long counter, Digest message) {
        Layout layout = identity.layout();
        long value = identity.value(counter);
        byte[] digest = new byte[Digest.LENGTH];
        for (AuditedRead read : reads) {
            digest = switch (read) {
                case COUNTER ->
                    afterRead(digest, layout.counter(), new Out().u64(value).toArray());
                case SESSIONS ->
                    after(
                            digest,
                            Command.GET_CAPABILITY,
                            AuditedRead.sessionsQuery(),
                            AuditedRead.sessionsAnswer().u32(1));
                case SLOT ->
                    afterRead(digest, layout.slot(value), CertifiedBytes.of(identity.epoch(), counter, message));
            };
        }
        return digest;
    }

    private byte[] afterRead(byte[] digest, int index, byte[] data) {
        byte[] name = names.apply(index);
        Out request = new Out().bytes(name).bytes(name).u16(data.length).u16(0);
        return after(digest, Command.NV_READ, request, new Out().sized(data));
    }

    /** Extends an audit digest by a command's cpHash and rpHash. The request holds the handles' names and the parameters. */
    private static byte[] after(byte[] digest, Command command, Out request, Out answer) {
        byte[] cpHash = new Out().u32(command.code()).bytes(request.toArray()).sha256();
        byte[] rpHash =
                new Out().u32(0).u32(command.code()).bytes(answer.toArray()).sha256();
        return Digest.sha256(digest, cpHash, rpHash).toArray();
    }

    private static boolean has(byte[] certificate, int offset, Out expected) {
        byte[] part = expected.toArray();
        return Arrays.equals(certificate, offset, offset + part.length, part, 0, part.length);
    }
}
