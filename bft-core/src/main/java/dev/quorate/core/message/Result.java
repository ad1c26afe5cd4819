package dev.quorate.core.message;

import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The result of a request, which is the same at every correct replica.
 *
 * @param outcome how the request ended
 * @param value the service's return value, its reason for a refusal, a statement or a time; empty for every other outcome
 * @param writes a short digest of what the call has written, if its request {@linkplain Request#asksForWrites asks for that}
 */
public record Result(Outcome outcome, Bytes value, long writes) {
    /** The digest of a call that has written nothing, or whose request has not asked for one. */
    public static final long NO_WRITES = 0;

    /** The possible outcomes of a request, with their wire codes. */
    public enum Outcome {
        OK(1),
        /** The service threw an exception. */
        SERVICE_FAILED(2),
        /** The service returned more than {@code maxResultBytes}. */
        RESULT_TOO_LARGE(3),
        /** The session is not known any more: the outcome of the request is unknown. */
        SESSION_EVICTED(4),
        /** Executed so long ago that the reply is not kept any more: the outcome of the request is unknown. */
        NUMBER_TOO_OLD(5),
        /** The service refused the operation. */
        REFUSED(6),
        /** The value is a {@link Statement}, which holds the result. No service can produce this outcome. */
        STATED(7),
        /** It was ordered after its deadline, and has not run. The value is the agreed time (8); a reply omits an old one. */
        EXPIRED(8);

        private static final List<Outcome> ALL = List.of(values());

        private final int code;

        Outcome(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        /** The outcome with that code; throws {@link IllegalArgumentException} if there is none. */
        public static Outcome ofCode(int code) {
            for (Outcome outcome : ALL) {
                if (outcome.code == code) {
                    return outcome;
                }
            }
            throw new IllegalArgumentException("outcome " + code);
        }
    }

    public Result {
        boolean isFree = outcome == Outcome.OK || outcome == Outcome.REFUSED || outcome == Outcome.STATED;
        if (!isFree && !value.isEmpty() && (outcome != Outcome.EXPIRED || value.length() != Long.BYTES)) {
            throw new IllegalArgumentException(outcome + " has no such value");
        }
    }

    public Result(Outcome outcome, Bytes value) {
        this(outcome, value, NO_WRITES);
    }

    public Result withWrites(long digest) {
        return digest == writes ? this : new Result(outcome, value, digest);
    }

    public static Result ok(Bytes value) {
        return new Result(Outcome.OK, value);
    }

    /** The service refused the operation, and tells the client this reason. */
    public static Result refused(Bytes reason) {
        return new Result(Outcome.REFUSED, reason);
    }

    public static Result expired(long agreedMillis) {
        return new Result(
                Outcome.EXPIRED,
                Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(agreedMillis).array()));
    }

    public static Result error(Outcome outcome) {
        return new Result(outcome, Bytes.EMPTY);
    }

    /** The result of a request that the administrators have refused or given up. */
    public static Result refusedByDecision(int maxResultBytes) {
        byte[] reason = "The administrators have refused this call".getBytes(StandardCharsets.UTF_8);
        return refused(Bytes.wrap(Arrays.copyOf(reason, Math.min(reason.length, maxResultBytes))));
    }

    /** Whether this is the result of {@link #untilRaised} for these versions. */
    public boolean advisesRaise(Versions versions) {
        return untilRaised(versions).filter(this::equals).isPresent();
    }

    /** The refusal of every call while the cluster {@linkplain Versions#awaitsRaise awaits a raise}; otherwise empty. */
    public static Optional<Result> untilRaised(Versions versions) {
        return versions.awaitsRaise()
                ? Optional.of(refused(Bytes.wrap(versions.raiseAdvice().getBytes(StandardCharsets.UTF_8))))
                : Optional.empty();
    }
}
