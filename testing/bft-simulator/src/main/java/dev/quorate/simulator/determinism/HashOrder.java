package dev.quorate.simulator.determinism;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Gives two child JVMs opposite hash orders. Left to chance, they would iterate over two elements in the same order half of the time.
 * This is the children's main class, so that a JVM with the wrong order exits before it has loaded anything else.
 */
final class HashOrder {
    /** Makes HotSpot assign identity hash codes from a counter. */
    static final List<String> OPTIONS = List.of("-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=3");

    /** The exit code that asks the parent to start another JVM. */
    static final int TRY_AGAIN = 75;

    static final String ASCENDING = "ascending";
    static final String DESCENDING = "descending";
    static final String ANY = "any";

    private static final int BUCKETS = 64;

    private HashOrder() {}

    /** Takes the wanted order and the child's directory. No option sets the order of {@code Set.of} and {@code Map.of}. */
    public static void main(String[] arguments) {
        if (!arguments[0].equals(ANY) && !arguments[0].equals(ofThisJvm())) {
            Runtime.getRuntime().halt(TRY_AGAIN);
        }
        ChildReplay.run(Path.of(arguments[1]));
    }

    /** Each JVM draws a direction and a starting slot. One in eight walks a map of four slots from first to last. */
    private static String ofThisJvm() {
        int inOrder = 0;
        for (int slot = 0; slot < 3; slot++) {
            inOrder += Map.of(slot, 0, slot + 1, 0).keySet().iterator().next() == slot ? 1 : 0;
        }
        return switch (inOrder) {
            case 0 -> DESCENDING;
            case 3 -> ASCENDING;
            default -> ANY;
        };
    }

    /** Assigns the identity hash codes of an enum's constants, so that hash tables list them in their order, or in reverse. */
    static void arrange(Class<?> type, boolean isAscending) {
        Object[] constants = type.getEnumConstants();
        for (int i = 0; i < BUCKETS; i++) {
            if (System.identityHashCode(new Object()) % BUCKETS == BUCKETS - 1) {
                break; // The next code falls into the first bucket.
            }
        }
        for (int i = 0; constants != null && i < constants.length; i++) {
            var _ = System.identityHashCode(constants[isAscending ? i : constants.length - 1 - i]);
        }
    }
}
