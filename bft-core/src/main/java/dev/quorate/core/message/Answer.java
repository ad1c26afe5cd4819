package dev.quorate.core.message;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.Optional;

/**
 * A result as one replica sends it: in full, or as a digest if another replica sends it in full.
 *
 * @param whole the full result, as the caller gets it; empty if only the digest is sent
 * @param digest the result's digest, which is the same in both forms. Receipts sign it, so it omits the writes
 * @param writes see {@link Result#writes}
 */
public record Answer(Optional<Result> whole, Digest digest, long writes) {
    public Answer(Optional<Result> whole, Digest digest) {
        this(whole, digest, Result.NO_WRITES);
    }

    public static Answer whole(Result result) {
        return whole(result, digestOf(result));
    }

    /** For a result whose digest is known. */
    public static Answer whole(Result result, Digest digest) {
        return new Answer(Optional.of(result.withWrites(Result.NO_WRITES)), digest, result.writes());
    }

    public static Answer byDigest(Result result) {
        return whole(result).digestOnly();
    }

    public Answer digestOnly() {
        return new Answer(Optional.empty(), digest, writes);
    }

    public Answer withWrites(long others) {
        return new Answer(whole, digest, others);
    }

    /** Whether both have the same result and the same writes, in whichever form. */
    public boolean matches(Answer other) {
        return writes == other.writes && digest.equals(other.digest);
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
