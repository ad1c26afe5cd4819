package dev.quorate.objects;

/**
 * A class or a value cannot be replicated as it is. The message names the method or the field, and says what to do instead. Mostly
 * thrown when a service or a proxy is made, before anything runs.
 */
public abstract class UnfitException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /** Only the library throws it. */
    protected UnfitException(String message) {
        super(message);
    }
}
