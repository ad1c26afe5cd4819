package dev.quorate.objects.codec;

import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Finds the records whose canonical constructor draws a random number or reads the clock, usually for a component that is null. It
 * {@linkplain CallSearch may miss one}.
 */
final class DrawingConstructors {
    private static final Pattern CHANCE_OR_TIME =
            Pattern.compile(".*(Random|/Clock\\.).*|.*\\.(now|random\\w*|currentTimeMillis|nanoTime)");

    private static final ClassValue<Boolean> DRAWS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return search(type);
        }
    };

    private DrawingConstructors() {}

    /**
     * Whether a record's constructor draws a random number or reads the clock. The answer is the same at every replica that has
     * the same code.
     */
    static boolean draws(Class<?> record) {
        return DRAWS.get(record);
    }

    private static boolean search(Class<?> record) {
        if (record.getResource("/" + MethodCode.internalName(record) + ".class") == null) {
            LoggerFactory.getLogger(DrawingConstructors.class)
                    .warn("The class loader has no class file of " + record.getName()
                            + ", so its constructors cannot be checked for clocks and"
                            + " randomness. Load it from a jar or a directory at every replica");
        }
        return !CallSearch.find(
                        record.getClassLoader(),
                        List.of(MethodCode.canonicalConstructor(record)),
                        code -> true,
                        code -> CHANCE_OR_TIME
                                .matcher(code.owner() + "." + code.name())
                                .matches())
                .isEmpty();
    }
}
