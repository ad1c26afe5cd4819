package dev.quorate.objects;

import dev.quorate.core.ClientId;

/**
 * A replicated object that refuses callers before their arguments are decoded. A check inside a method comes later: by then the
 * constructors of the arguments have run on the client's bytes.
 */
public interface Guarded {
    /**
     * Returns whether a client may call a method. Like any call, this must be deterministic. It may read the state and
     * {@link Agreed}. Its changes to plain fields are rolled back. If it throws, or writes to a stored collection, the call
     * fails.
     *
     * @param method the method's name in the interface, as in {@code "transfer"}
     */
    boolean admits(ClientId client, String method);
}
