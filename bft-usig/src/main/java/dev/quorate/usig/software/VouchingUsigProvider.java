package dev.quorate.usig.software;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PublicKey;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigVerifier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/**
 * The USIG {@code ed25519} for a process that its replica cannot read: its first key vouches for those of all later generations.
 * This lets other replicas distinguish a new identity from a key that a replica has made itself.
 *
 * <p>The first key is kept as long as the directory. Thus one signature is enough, whichever generation the others know, and
 * however many have begun since. The attestation of a later identity is generation (8 bytes) and key of the first one, and the
 * signature.
 */
public final class VouchingUsigProvider extends Ed25519UsigProvider {
    /** A replica may have its USIG certify any digest, but nothing that begins like this. */
    private static final byte[] DOMAIN = "quorate-usig-successor-v1".getBytes(StandardCharsets.US_ASCII);

    @Override
    public UsigVerifier verifier(UsigContext context, UsigIdentity identity) {
        if (!identity.attestation().isEmpty() && !isVouchedFor(identity)) {
            throw new IllegalArgumentException("a USIG identity whose attestation is invalid");
        }
        return super.verifier(
                context, new UsigIdentity(identity.provider(), identity.epoch(), identity.key(), Bytes.EMPTY));
    }

    @Override
    public boolean mayFollow(UsigContext context, UsigIdentity before, UsigIdentity now) {
        return voucherOf(now).equals(voucherOf(before)) && isVouchedFor(now);
    }

    @Override
    UsigIdentity voucherOf(UsigIdentity identity) {
        if (!hasVoucher(identity)) {
            return identity;
        }
        ByteBuffer in = identity.attestation().unsafeBuffer();
        long epoch = in.getLong();
        return new UsigIdentity(
                identity.provider(), epoch, Bytes.read(in, in.remaining() - scheme.signatureLength()), Bytes.EMPTY);
    }

    private boolean hasVoucher(UsigIdentity identity) {
        Bytes attestation = identity.attestation();
        return attestation.length() == Long.BYTES + identity.key().length() + scheme.signatureLength()
                && attestation.at(0) >= 0; // No generation is negative.
    }

    private boolean isVouchedFor(UsigIdentity identity) {
        try {
            return hasVoucher(identity)
                    && scheme.verifier(new PublicKey(
                                    scheme.name(), voucherOf(identity).key()))
                            .verify(
                                    statement(identity),
                                    identity.attestation()
                                            .last(scheme.signatureLength())
                                            .toArray());
        } catch (InvalidKeyException e) {
            return false;
        }
    }

    @Override
    UsigIdentity vouchedFor(Path directory, UsigIdentity before, UsigIdentity now) throws IOException {
        UsigIdentity voucher = voucherOf(before);
        Bytes signature;
        try {
            signature = load(directory, voucher).certify(statement(now));
        } catch (UsigStateException e) {
            LoggerFactory.getLogger(VouchingUsigProvider.class)
                    .warn(
                            "The USIG's old key cannot vouch for its new one, so an administrator must approve the new identity: {}",
                            e.getMessage());
            return now;
        }
        byte[] attestation = ByteBuffer.allocate(Long.BYTES + voucher.key().length() + signature.length())
                .putLong(voucher.epoch())
                .put(voucher.key().unsafeBuffer())
                .put(signature.unsafeBuffer())
                .array();
        return new UsigIdentity(now.provider(), now.epoch(), now.key(), Bytes.wrap(attestation));
    }

    private static byte[] statement(UsigIdentity identity) {
        return ByteBuffer.allocate(DOMAIN.length + Long.BYTES + identity.key().length())
                .put(DOMAIN)
                .putLong(identity.epoch())
                .put(identity.key().unsafeBuffer())
                .array();
    }
}
