package dev.quorate.objects;

/**
 * Thrown when a class or a value cannot be replicated. The message names the method or the field, and says what to do instead. It
 * is usually thrown when a service or a proxy is created, before anything runs.
 */
public abstract class UnfitException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /** Creates the exception. For use by the library only. */
    protected UnfitException(String message) {
        super(message);
    }
}
