package dev.quorate.objects.tools;

import dev.quorate.core.InvocationException;
import java.nio.charset.StandardCharsets;

/** Why the replicas refused a call of {@link ToolboxCalls}, in a form on which the client's library can act. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    enum Why {
        ARGUMENT,
        PERMISSION,
        QUOTA,
        /** The object exists with another count. */
        COUNT,
        /** The object exists with another type, which is the text. */
        TYPE,
        /** The data of the earlier release has not moved yet. */
        MOVING
    }

    private final Why why;
    private final String text;

    Refusal(Why why, String text) {
        super(text, null, false, false);
        this.why = why;
        this.text = text;
    }

    Why why() {
        return why;
    }

    String text() {
        return text;
    }

    /** The exception that the user gets. */
    RuntimeException forUser() {
        return switch (why) {
            case ARGUMENT, COUNT, TYPE -> new IllegalArgumentException(text);
            case PERMISSION, QUOTA, MOVING -> InvocationException.refused(text.getBytes(StandardCharsets.UTF_8));
        };
    }
}
