package dev.quorate.usig.software;

import dev.quorate.crypto.Bytes;
import java.util.function.UnaryOperator;

/**
 * The secret part of a software USIG in one generation. One caller at a time; deterministic.
 *
 * @param identityKey what others verify with
 */
record Certifier(Bytes identityKey, UnaryOperator<byte[]> signing) {
    /** The certificate over {@code certified}. */
    Bytes certify(byte[] certified) {
        return Bytes.wrap(signing.apply(certified));
    }
}
