package dev.quorate.objects.tools;

import java.util.Locale;

/** Names an object. Objects of different kinds may have the same name. */
record ObjectId(Kind kind, String name) {
    enum Kind {
        /** A lock is a semaphore with one permit. */
        SEMAPHORE,
        GROUP,
        BARRIER,
        QUEUE,
        MAP,
        COUNTER
    }

    /** The object that a user's name stands for. */
    static ObjectId of(Kind kind, String name) {
        return new ObjectId(kind, name == null ? null : Arguments.shorten(name, Arguments.MAX_NAME_BYTES));
    }

    @Override
    public String toString() {
        return (kind == Kind.SEMAPHORE ? "lock or semaphore" : kind.name().toLowerCase(Locale.ROOT)) + " \"" + name
                + "\"";
    }
}
