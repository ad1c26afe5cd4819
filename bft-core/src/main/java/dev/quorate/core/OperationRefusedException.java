package dev.quorate.core;

import java.nio.charset.StandardCharsets;

/**
 * Thrown by a service to refuse an operation, for example because funds are insufficient or a name is taken. May be subclassed.
 * The client gets the reason with its {@link InvocationException}, the replicas log nothing, and no stack trace is captured.
 *
 * <p>The client is told that the operation has had {@linkplain InvocationException.Fate#NO_EFFECT no effect}, so throw it before
 * changing any state that is not rolled back. Replicated objects and a {@link MapService}'s map are rolled back.
 *
 * <p>The reason is part of the reply, so it must be the same at all replicas, like any result. An exception of another type
 * counts as a failure of the service: the client learns only that there was one, and the replicas log it.
 */
public class OperationRefusedException extends Exception {
    private static final long serialVersionUID = 1;

    private final byte[] reason;

    /** @param message a human-readable reason: the client's exception has the same message */
    public OperationRefusedException(String message) {
        this(message, message.getBytes(StandardCharsets.UTF_8));
    }

    /** @param reason a machine-readable reason, in any form that the client knows: at most {@code maxResultBytes} */
    public OperationRefusedException(byte[] reason) {
        this(reason.length + " bytes", reason.clone());
    }

    private OperationRefusedException(String message, byte[] reason) {
        super(message, null, false, false);
        this.reason = reason;
    }

    /** Returns the reason that the client receives. */
    public final byte[] reason() {
        return reason.clone();
    }
}
