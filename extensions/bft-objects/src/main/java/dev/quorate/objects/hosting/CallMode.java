package dev.quorate.objects.hosting;

import dev.quorate.core.CallRules;
import dev.quorate.core.Versions;
import dev.quorate.objects.call.Signature;

/** How an object's code runs: whether it has agreed values, and which of its changes are kept. */
enum CallMode {
    /** Runs at one replica, without agreed values. Changes to plain fields are undone. */
    FAST_READ,
    /** Runs at all replicas. Changes to plain fields are undone. */
    ORDERED_READ,
    /** An ordered read at a level without contained calls, where changes to plain fields are kept. */
    UNCONTAINED_READ,
    /** Runs at all replicas, and may change plain fields and stored collections. */
    WRITE;

    static CallMode ofOrdered(Signature method, CallRules rules) {
        if (!method.isReadOnly()) {
            return WRITE;
        }
        return rules.has(Versions.Feature.CONTAINED_CALLS) ? ORDERED_READ : UNCONTAINED_READ;
    }

    boolean isOrdered() {
        return this != FAST_READ;
    }
}
