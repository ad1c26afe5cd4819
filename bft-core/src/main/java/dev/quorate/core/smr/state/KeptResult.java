package dev.quorate.core.smr.state;

import dev.quorate.core.Limits;
import dev.quorate.core.SnapshotPart;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A result that is kept for a client that asks again. A large one is a part of the state by itself: it is hashed when a
 * state is first written with it, and all later states share it. It is kept in the same pieces as a state, which avoids
 * both a copy and long arrays, which may take twice their size.
 */
final class KeptResult {
    /** Results of at least this many bytes get their own part. Trades the number of files against rewriting. */
    static final int LARGE_BYTES = 16 << 10;

    private final RequestId request;
    /** Its index in execution order, among all results ever kept. */
    private final long order;

    private final Result.Outcome outcome;
    private final long writes;
    private final int length;
    private final List<Bytes> pieces;
    /** Null until a state was written with it. Two threads may make equal ones. */
    private volatile List<SnapshotPart> parts;

    /** Null until a reply has needed it. */
    private Digest digest;

    /** Whether this replica has sent it in answer to a repeat. Not replicated. */
    private boolean wasResent;

    KeptResult(RequestId request, long order, Result result) {
        this.request = request;
        this.order = order;
        this.outcome = result.outcome();
        this.writes = result.writes();
        this.length = result.value().length();
        this.pieces = length <= StateImage.CHUNK_BYTES
                ? List.of(result.value())
                : cut(result.value().unsafeBuffer());
    }

    private static List<Bytes> cut(ByteBuffer value) {
        List<Bytes> pieces = new ArrayList<>();
        while (value.hasRemaining()) {
            pieces.add(Bytes.read(value, Math.min(value.remaining(), StateImage.CHUNK_BYTES)));
        }
        return pieces;
    }

    RequestId request() {
        return request;
    }

    long order() {
        return order;
    }

    /** Copies a value that has several pieces. */
    Result result() {
        if (pieces.size() == 1) {
            return new Result(outcome, pieces.get(0), writes);
        }
        ByteBuffer value = ByteBuffer.allocate(length);
        pieces.forEach(piece -> value.put(piece.unsafeBuffer()));
        return new Result(outcome, Bytes.wrap(value.array()), writes);
    }

    /** @param copy a copy of this result that the caller already has, which saves making another */
    Answer withDigest(Result copy) {
        digest = digest == null ? Answer.whole(copy).digest() : digest;
        return Answer.whole(copy, digest);
    }

    boolean wasResent() {
        return wasResent;
    }

    void onResent() {
        wasResent = true;
    }

    /** The bytes that it counts against {@code keptResultBytes}. */
    long bytes() {
        return (long) length + Limits.RESULT_OVERHEAD;
    }

    boolean isLarge() {
        return length >= LARGE_BYTES;
    }

    private boolean hasWrites() {
        return writes != Result.NO_WRITES;
    }

    /** The value of a large result. */
    List<SnapshotPart> parts() {
        if (parts == null) {
            parts = pieces.stream().map(SnapshotPart::of).toList();
        }
        return parts;
    }

    int encodedLength() {
        return 2 * Long.BYTES + 2 * Integer.BYTES + (hasWrites() ? Long.BYTES : 0) + (isLarge() ? 0 : length);
    }

    /** Instead of its value a large result has its length, negated. An outcome with inverted bits precedes a digest of writes. */
    void encode(ByteBuffer out) {
        out.putLong(request.session());
        out.putLong(request.number());
        if (hasWrites()) {
            out.putInt(~outcome.code()).putLong(writes);
        } else {
            out.putInt(outcome.code());
        }
        out.putInt(isLarge() ? -length : length);
        if (!isLarge()) {
            out.put(pieces.get(0).unsafeArray());
        }
    }

    /**
     * Reads what follows the request's id. A large value is in {@code large}. States of the first format have all values in {@code in}.
     */
    static Result decode(DataInputStream in, InputStream large) throws IOException {
        int code = in.readInt();
        long writes = code < 0 ? in.readLong() : Result.NO_WRITES;
        int length = in.readInt();
        byte[] value = length < 0 ? large.readNBytes(-length) : in.readNBytes(length);
        return new Result(Result.Outcome.ofCode(code < 0 ? ~code : code), Bytes.wrap(value), writes);
    }
}
