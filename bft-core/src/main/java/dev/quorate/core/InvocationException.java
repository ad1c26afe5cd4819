package dev.quorate.core;

import java.nio.charset.StandardCharsets;

/** Thrown if an operation ends without a result. {@link #reason()} tells whether it may have been executed. */
public final class InvocationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Why there is no result. */
    public enum Reason {
        /**
         * The service threw an exception. Changes to replicated objects and to a {@link MapService}'s map are rolled back; any
         * other state keeps them. This is also the reason if the service cannot provide the receipt that a call asked for: that
         * call keeps its changes.
         */
        SERVICE_FAILED(true),
        /** The operation has been executed, and its result exceeds {@code maxResultBytes}. */
        RESULT_TOO_LARGE(true),
        /**
         * The session was evicted, because {@code sessionsPerClient} other sessions with this client's key were used more
         * recently. The client continues with a new session.
         */
        SESSION_EVICTED(false),
        /** The operation was executed so long ago that its reply is no longer retained. */
        NUMBER_TOO_OLD(false),
        /** Not enough replicas answered in time. */
        TIMEOUT(false),
        /**
         * The client was closed, or the thread of a blocking call was interrupted. In that case, the cause is an
         * {@link InterruptedException}, the thread keeps its interrupt flag, and the client stays open.
         */
        CLOSED(false),
        /**
         * The client has more operations than the cluster can handle, and did not send this one. Reduce the load and retry later:
         * see {@link BftClient#invoke}.
         */
        OVERLOADED(false),
        /** The service refused the operation, and {@link #refusal()} says why. */
        REFUSED(true);

        private final boolean executed;

        Reason(boolean executed) {
            this.executed = executed;
        }

        /**
         * Returns whether the operation is known to have been executed. If false, its fate is unknown and it may still run,
         * except that {@link #OVERLOADED} means it was never sent.
         */
        public boolean isExecuted() {
            return executed;
        }

        /** Returns whether the cluster has evicted the call's session or reply. If so, an idempotent call can be retried at once. */
        public boolean isForgotten() {
            return this == SESSION_EVICTED || this == NUMBER_TOO_OLD;
        }
    }

    private final Reason reason;
    private final byte[] refusal;

    public InvocationException(Reason reason, String message) {
        this(reason, message, new byte[0]);
    }

    private InvocationException(Reason reason, String message, byte[] refusal) {
        super(message);
        this.reason = reason;
        this.refusal = refusal;
    }

    /**
     * Creates the exception for an operation that the service refused with an {@link OperationRefusedException} and the given
     * reason.
     */
    public static InvocationException refused(byte[] refusal) {
        return new InvocationException(Reason.REFUSED, new String(refusal, StandardCharsets.UTF_8), refusal.clone());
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
