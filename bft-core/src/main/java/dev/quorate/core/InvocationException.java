package dev.quorate.core;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Thrown if an operation ends without a result. {@link #fate()} tells whether it has taken effect, and {@link #reason()} why
 * there is no result. */
public final class InvocationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Why there is no result. */
    public enum Reason {
        /**
         * The service threw an exception. Changes to replicated objects and to a {@link MapService}'s map are rolled back; any
         * other state keeps them. This is also the reason if the service cannot provide the receipt that a call asked for: that
         * call keeps its changes.
         */
        SERVICE_FAILED,
        /** The service's result, or its reason for a refusal, exceeds {@code maxResultBytes}. */
        RESULT_TOO_LARGE,
        /**
         * The session was evicted, because {@code sessionsPerClient} other sessions with this client's key were used more
         * recently. The client continues with a new session.
         */
        SESSION_EVICTED,
        /** The replicas no longer retain the reply, so the operation may or may not have taken effect. */
        NUMBER_TOO_OLD,
        /** Not enough replicas answered in time. */
        TIMEOUT,
        /**
         * The client was closed, or the thread of a blocking call was interrupted. In that case, the cause is an
         * {@link InterruptedException}, the thread keeps its interrupt flag, and the client stays open.
         */
        CLOSED,
        /**
         * The client has more operations than the cluster can handle, and did not send this one. Reduce the load and retry later:
         * see {@link BftClient#invoke}.
         */
        OVERLOADED,
        /** The service or the replicas refused the operation, and {@link #refusal()} says why. */
        REFUSED;

        /**
         * Returns whether the service is known to have run the operation, and failed or given too large a reply. Its changes may
         * have been rolled back, so use {@link InvocationException#fate()} to learn whether it has taken effect.
         */
        public boolean isExecuted() {
            return this == SERVICE_FAILED || this == RESULT_TOO_LARGE;
        }

        /** Returns whether the cluster has evicted the call's session or reply. If so, an idempotent call can be retried at once. */
        public boolean isForgotten() {
            return this == SESSION_EVICTED || this == NUMBER_TOO_OLD;
        }
    }

    /**
     * What has become of a call that has no result.
     *
     * @since 2.0
     */
    public enum Fate {
        /** The call has run to its end, and its changes stay. Only its result is lost. */
        TOOK_EFFECT,
        /** The call has changed nothing, and will not run later. */
        NO_EFFECT,
        /** The call may have taken effect, or may yet. Retry it only if it is idempotent, or with the same {@link CallKey}. */
        UNKNOWN
    }

    private final Reason reason;
    private final Fate fate;
    private final byte[] refusal;

    /** Creates an exception whose fate is unknown, unless the reason is {@link Reason#REFUSED} or {@link Reason#OVERLOADED}. */
    public InvocationException(Reason reason, String message) {
        this(reason, fateOf(reason, message), message, new byte[0]);
    }

    private InvocationException(Reason reason, Fate fate, String message, byte[] refusal) {
        super(message);
        this.reason = reason;
        this.fate = fate;
        this.refusal = refusal;
    }

    /** What holds for any service: it may keep the changes of a call that threw, and a reply that is too large may be a refusal. */
    private static Fate fateOf(Reason reason, String message) {
        return switch (reason) {
            case OVERLOADED -> Fate.NO_EFFECT;
            // This refusal withholds only the receipt. The first call with the key has run.
            case REFUSED -> KeyedCalls.NO_RECEIPT.equals(message) ? Fate.UNKNOWN : Fate.NO_EFFECT;
            case SERVICE_FAILED, RESULT_TOO_LARGE, SESSION_EVICTED, NUMBER_TOO_OLD, TIMEOUT, CLOSED -> Fate.UNKNOWN;
        };
    }

    /**
     * Creates the exception for an operation that the service refused with an {@link OperationRefusedException} and the given
     * reason.
     */
    public static InvocationException refused(byte[] refusal) {
        String message = new String(refusal, StandardCharsets.UTF_8);
        return new InvocationException(Reason.REFUSED, fateOf(Reason.REFUSED, message), message, refusal.clone());
    }

    /**
     * Returns whether the call has taken effect; never null. A proxy of a replicated object knows more than a plain client, because
     * objects roll back a call that throws. With a {@link CallKey}, the fate also covers the earlier attempts that the service has
     * received. The client cannot see a {@linkplain dev.quorate.core.wrapper wrapper}, so a wrapper must neither throw after its
     * service has run a call, nor refuse the retry of a call that it has admitted.
     *
     * @since 2.0
     */
    public Fate fate() {
        return fate;
    }

    /**
     * Returns a copy with another fate and the calling thread's stack, for a wrapper that retries calls or knows its service.
     *
     * @since 2.0
     */
    public InvocationException withFate(Fate known) {
        InvocationException copy =
                new InvocationException(reason, Objects.requireNonNull(known), getMessage(), refusal);
        if (getCause() != null) {
            copy.initCause(getCause());
        }
        return copy;
    }

    /** Returns why there is no result; never null. */
    public Reason reason() {
        return reason;
    }

    /**
     * Returns the service's own reason if it refused the operation; otherwise empty. A textual reason is also the exception's
     * message.
     */
    public byte[] refusal() {
        return refusal.clone();
    }
}
