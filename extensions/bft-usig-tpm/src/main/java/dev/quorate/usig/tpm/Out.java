package dev.quorate.usig.tpm;

import dev.quorate.crypto.Digest;
import java.io.ByteArrayOutputStream;

/** Marshals a structure as a TPM does: big-endian, without padding. */
final class Out {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    Out u8(int value) {
        bytes.write(value);
        return this;
    }

    Out u16(int value) {
        return u8(value >>> 8).u8(value);
    }

    Out u32(int value) {
        return u16(value >>> 16).u16(value);
    }

    Out u64(long value) {
        return u32((int) (value >>> 32)).u32((int) value);
    }

    Out bytes(byte[] value) {
        bytes.writeBytes(value);
        return this;
    }

    /** A TPM2B: two bytes of length, then the content. */
    Out sized(byte[] value) {
        if (value.length > 0xFFFF) {
            throw new IllegalArgumentException(value.length + " bytes do not fit into a TPM2B");
        }
        return u16(value.length).bytes(value);
    }

    /** An empty TPM2B. */
    Out empty() {
        return u16(0);
    }

    byte[] toArray() {
        return bytes.toByteArray();
    }

    byte[] sha256() {
        return Digest.sha256(toArray()).toArray();
    }

    /** The name of the object or index whose public area this is. */
    byte[] name() {
        return new Out().u16(Spec.TPM_ALG_SHA256).bytes(sha256()).toArray();
    }
}
