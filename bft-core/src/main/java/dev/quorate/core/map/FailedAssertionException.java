package dev.quorate.core.map;

import dev.quorate.core.OperationRefusedException;

/** Refuses a call in which the service threw an {@link AssertionError}. The error's message may differ between machines, so no client gets it. */
public final class FailedAssertionException extends OperationRefusedException {
    private static final long serialVersionUID = 1;

    private final AssertionError error;

    FailedAssertionException(AssertionError error) {
        super("The service threw an AssertionError, so the call has changed nothing. The replicas' logs show where");
        this.error = error;
    }

    public AssertionError error() {
        return error;
    }
}
