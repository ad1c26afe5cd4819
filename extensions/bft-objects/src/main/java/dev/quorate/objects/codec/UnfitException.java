package dev.quorate.objects.codec;

/**
 * A class cannot be replicated as it is. The message names the method or the field, and says what to do instead. Thrown when a
 * service or a proxy is made, before anything runs.
 */
public final class UnfitException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public UnfitException(String message) {
        super(message);
    }
}
