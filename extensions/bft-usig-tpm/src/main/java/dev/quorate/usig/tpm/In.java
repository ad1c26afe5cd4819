package dev.quorate.usig.tpm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Unmarshals a structure. No length is believed beyond the bytes that are there. */
final class In {
    /** The bytes are not the expected structure. */
    static final class MalformedException extends IOException {
        private static final long serialVersionUID = 1;

        MalformedException(String message) {
            super(message);
        }
    }

    private final ByteBuffer bytes;
    private final String what;

    /** Reads {@code bytes}; {@code what} names them in errors. */
    In(byte[] bytes, String what) {
        this.bytes = ByteBuffer.wrap(bytes);
        this.what = what;
    }

    int u8() throws MalformedException {
        return Byte.toUnsignedInt(bytes(1)[0]);
    }

    int u16() throws MalformedException {
        return u8() << 8 | u8();
    }

    int u32() throws MalformedException {
        return u16() << 16 | u16();
    }

    long u64() throws MalformedException {
        return (long) u32() << 32 | Integer.toUnsignedLong(u32());
    }

    byte[] bytes(int length) throws MalformedException {
        require(length >= 0 && length <= bytes.remaining(), "it is cut off");
        byte[] taken = new byte[length];
        bytes.get(taken);
        return taken;
    }

    /** The content of a TPM2B. */
    byte[] sized() throws MalformedException {
        return bytes(u16());
    }

    /** A number in a TPM2B, padded to {@code length} bytes. A TPM may leave out leading zeros. */
    byte[] number(int length) throws MalformedException {
        byte[] number = sized();
        require(number.length <= length, "a number is too long");
        return new Out().bytes(new byte[length - number.length]).bytes(number).toArray();
    }

    byte[] rest() throws MalformedException {
        return bytes(bytes.remaining());
    }

    void expect(byte[] expected) throws MalformedException {
        require(Arrays.equals(bytes(expected.length), expected), "a field has an unexpected value");
    }

    void end() throws MalformedException {
        require(!bytes.hasRemaining(), "it is too long");
    }

    void require(boolean condition, String otherwise) throws MalformedException {
        if (!condition) {
            throw new MalformedException(what + " is malformed: " + otherwise);
        }
    }
}
