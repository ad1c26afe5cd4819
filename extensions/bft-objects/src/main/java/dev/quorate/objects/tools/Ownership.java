package dev.quorate.objects.tools;

import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import java.util.Optional;

/**
 * Restricts and deletes an object of the {@link Toolbox}. Thread-safe.
 *
 * <p>Only an object whose name is {@linkplain ToolboxRules#reserve reserved} is owned by its creator. All others are shared:
 * every client may use and clear them, and only a Toolbox administrator may restrict them. Creating such an object gives a client
 * no rights. A client that lacks permission gets an {@link InvocationException} with the reason {@code REFUSED}.
 */
public final class Ownership {
    private final Caller caller;
    private final Use use;

    Ownership(Caller caller, Use use) {
        this.caller = caller;
        this.use = use;
    }

    /** Returns the owner; empty if the object has none, or does not exist. Needs {@link Permission#READ}. */
    public Optional<ClientId> owner() {
        return caller.read(calls -> calls.owner(use.id())).map(ClientId::new);
    }

    /**
     * Replaces the object's permissions, and makes the caller its owner. The object is created if necessary, and stays until it is
     * {@linkplain #delete deleted}. If it is empty, it gets the caller's count or type.
     *
     * <p>A lease that is held stays valid until it expires, but is renewed only with {@link Permission#ACQUIRE}.
     */
    public void restrict(Access access) {
        caller.call(calls -> calls.restrict(use, access.grants()));
    }

    /** Removes a map's entries, a queue's items that nobody holds, or a counter's value. It takes several calls, and ends no lease. */
    public void clear() {
        clear(false);
    }

    /**
     * {@linkplain #clear Clears} the object. It then ceases to exist, with its permissions, as soon as it is empty and its last
     * lease has ended. Every client that may use the name can then watch a map's recent values, so if a map held secrets, clear
     * it instead of deleting it.
     */
    public void delete() {
        clear(true);
    }

    private void clear(boolean deletes) {
        caller.inSteps(
                true,
                () -> Optional.of(caller.call(calls -> calls.clear(use.id(), deletes)))
                        .filter(isDone -> isDone));
    }
}
