package dev.quorate.objects;

import dev.quorate.core.ClientId;

/**
 * A replicated object that refuses callers before their arguments are read. A check inside a method comes later: by then the
 * constructors of the arguments have run on the client's bytes.
 */
public interface Guarded {
    /**
     * Whether a client may call a method. Like any call, this must be deterministic. It may read the state and {@link Agreed}. What it
     * changes in plain fields is undone. If it throws, or writes to a stored collection, the call fails.
     *
     * @param method its name in the interface, as in {@code "transfer"}
     */
    boolean admits(ClientId client, String method);
}
