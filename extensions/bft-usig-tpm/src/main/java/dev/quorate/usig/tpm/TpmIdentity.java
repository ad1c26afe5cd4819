package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigIdentity;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a {@link UsigIdentity} of this provider says. Its key holds the version (1 byte), the mode (1), the public key (64), the
 * counter's handle (4) and the base (8). Its attestation is empty.
 *
 * @param base the value of the TPM's counter when the generation began. Any base is safe: the sum may wrap, but never repeats
 */
record TpmIdentity(long epoch, Layout layout, long base) {
    private static final int VERSION = 1;

    /** The value of the TPM's counter for an identifier's counter. */
    long value(long counter) {
        return base + counter;
    }

    UsigIdentity encode() {
        Out key = new Out()
                .u8(VERSION)
                .u8(layout.mode().code())
                .bytes(layout.key().point().toArray())
                .u32(layout.counter())
                .u64(base);
        return new UsigIdentity(TpmUsigProvider.NAME, epoch, Bytes.wrap(key.toArray()), Bytes.EMPTY);
    }

    /** Throws {@link IllegalArgumentException} for anything that {@link #encode} cannot return. */
    static TpmIdentity of(UsigIdentity identity) {
        In in = new In(identity.key().toArray(), "the identity of a USIG 'tpm'");
        try {
            in.require(
                    identity.provider().equals(TpmUsigProvider.NAME),
                    "it is of the kind '" + identity.provider() + "'");
            in.require(identity.attestation().isEmpty(), "it has an attestation");
            in.require(in.u8() == VERSION, "its version is unknown; upgrade Quorate");
            int code = in.u8();
            Optional<Mode> mode =
                    Stream.of(Mode.values()).filter(each -> each.code() == code).findFirst();
            in.require(mode.isPresent(), "its mode is unknown");
            SigningKey key = new SigningKey(Bytes.wrap(in.bytes(SigningKey.POINT_BYTES)));
            TpmIdentity decoded =
                    new TpmIdentity(identity.epoch(), new Layout(key, mode.orElseThrow(), in.u32()), in.u64());
            in.end();
            return decoded;
        } catch (In.MalformedException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
