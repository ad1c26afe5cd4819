package dev.quorate.objects.codec;

/**
 * What the library throws. Programs catch its superclass; earlier ones name this class, so it keeps its name.
 *
 * <p>Within a call, the message becomes the replicated result. Calls can create codecs, so no message of this package may be reworded.
 */
public final class UnfitException extends dev.quorate.objects.UnfitException {
    private static final long serialVersionUID = 1;

    public UnfitException(String message) {
        super(message);
    }
}
