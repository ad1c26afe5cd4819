package dev.quorate.core.message;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.Optional;

/**
 * A result as one replica sends it: in full, or as a digest if another replica sends it in full.
 *
 * @param whole the full result; empty if only the digest is sent
 * @param digest the result's digest, which is the same in both forms
 */
public record Answer(Optional<Result> whole, Digest digest) {
    public static Answer whole(Result result) {
        return new Answer(Optional.of(result), digestOf(result));
    }

    public static Answer byDigest(Result result) {
        return new Answer(Optional.empty(), digestOf(result));
    }

    public Answer digestOnly() {
        return new Answer(Optional.empty(), digest);
    }

    private static Digest digestOf(Result result) {
        byte[] outcome = {(byte) result.outcome().code()};
        return Digest.sha256(outcome, result.value().unsafeArray());
    }

    /** The result bytes that are sent; empty if only the digest is sent. */
    public Bytes value() {
        return whole.map(Result::value).orElse(Bytes.EMPTY);
    }
}
