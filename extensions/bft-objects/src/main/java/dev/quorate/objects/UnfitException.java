package dev.quorate.objects;

/**
 * Thrown when a class or a value cannot be replicated. The message names the method or the field, and says what to do instead. It
 * is usually thrown when a service or a proxy is created, before anything runs.
 */
public final class UnfitException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /** For the library only. Within a call, the message becomes the replicated result, so it must never be reworded. */
    public UnfitException(String message) {
        super(message);
    }
}
