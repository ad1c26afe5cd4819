package dev.quorate.objects.codec;

/** What the library throws. Programs catch its superclass; earlier ones name this class, so it keeps its name. */
public final class UnfitException extends dev.quorate.objects.UnfitException {
    private static final long serialVersionUID = 1;

    public UnfitException(String message) {
        super(message);
    }
}
