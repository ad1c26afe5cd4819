package dev.quorate.core;

import java.nio.charset.StandardCharsets;

/** An operation did not end with a result. {@link #reason()} tells whether it may have been executed. */
public final class InvocationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Why there is no result. */
    public enum Reason {
        /**
         * The service threw an exception. Changes to replicated objects and to a {@link MapService}'s map are undone; any other state
         * keeps them. This is also the reason if the service cannot give the receipt that a call asked for: that call keeps its changes.
         */
        SERVICE_FAILED(true),
        /** The operation has been executed, and its result exceeds {@code maxResultBytes}. */
        RESULT_TOO_LARGE(true),
        /**
         * The cluster has forgotten this session: {@code sessionsPerClient} other sessions with this client's key have
         * been used since. The client goes on with a new one.
         */
        SESSION_EVICTED(false),
        /** Executed so long ago that the reply is not kept any more. */
        NUMBER_TOO_OLD(false),
        /** Not enough replicas answered in time. */
        TIMEOUT(false),
        /** The client was closed. */
        CLOSED(false),
        /**
         * This client was given more operations than the cluster can bear, and did not send this one. Lower the load, and try
         * again later: see {@link BftClient#invoke}.
         */
        OVERLOADED(false),
        /** The service refused the operation, and {@link #refusal()} says why. */
        REFUSED(true);

        private final boolean executed;

        Reason(boolean executed) {
            this.executed = executed;
        }

        /**
         * Whether the operation is known to have been executed. If not, it may or may not have been, or may yet be; but
         * {@link #OVERLOADED} means that it was not.
         */
        public boolean isExecuted() {
            return executed;
        }

        /** Whether the cluster has forgotten the call's session or reply. A call that is safe to repeat may be repeated at once. */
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

    /** The service threw an {@link OperationRefusedException} with this reason. */
    public static InvocationException refused(byte[] refusal) {
        return new InvocationException(Reason.REFUSED, new String(refusal, StandardCharsets.UTF_8), refusal.clone());
    }

    /** Never null. */
    public Reason reason() {
        return reason;
    }

    /**
     * The service's own reason if it refused the operation; otherwise empty. A textual reason is also the exception's
     * message.
     */
    public byte[] refusal() {
        return refusal.clone();
    }
}
