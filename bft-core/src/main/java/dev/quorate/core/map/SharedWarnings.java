package dev.quorate.core.map;

import java.util.Set;
import java.util.function.Supplier;

/**
 * Lets the replicas of a simulation log each kind of warning about their service once between them. Each replica limits only its own
 * warnings, and a simulation starts hundreds of replicas, all on its caller's thread.
 */
public final class SharedWarnings {
    private static final ScopedValue<Set<String>> LOGGED = ScopedValue.newInstance();

    private SharedWarnings() {}

    /** Runs replicas on this thread. {@code logged} collects the kinds of their warnings. */
    public static <T> T during(Set<String> logged, Supplier<T> run) {
        return ScopedValue.where(LOGGED, logged).call(run::get);
    }

    public static boolean areShared() {
        return LOGGED.isBound();
    }

    /** Notes a warning, and returns whether it is the first of its kind. Always true outside a simulation. */
    public static boolean isNew(String kind) {
        return !areShared() || LOGGED.get().add(kind);
    }
}
