package dev.quorate.operator.json;

/** What is wrong with a caller's request. Callers can cause any number of these, so it has no stack trace. */
public final class Mistake extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public Mistake(String message) {
        super(message);
    }

    public Mistake(String message, Throwable cause) {
        super(message, cause);
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
