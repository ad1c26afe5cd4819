package dev.quorate.simulator.determinism;

import java.io.Serializable;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * In a child JVM, notes which environment variables and system properties the application reads, and substitutes values for them.
 * The JDK and libraries keep seeing the true values, since an arbitrary one could break them.
 */
final class Variables {
    private static final int MAX_VARIABLES = 64;
    private static final List<String> COMMON_VALUES = Arrays.asList("7", "true", null, "0");

    /** The classes through which a read passes. */
    private static final Pattern ACCESSORS =
            Pattern.compile("java\\.lang\\.(System|ProcessEnvironment|Integer|Long|Boolean)"
                    + "|java\\.util\\.(Properties|Map|Collections\\$.*)|" + Pattern.quote(Variables.class.getName())
                    + ".*");

    /**
     * A value to try.
     *
     * @param variable such as "the system property fee"
     * @param text null to unset the variable
     * @param rank lower ranks are tried first
     */
    record Value(String variable, String text, int rank) implements Serializable {
        /** A literal may be the variable's default, so an unchanged replay says little. */
        boolean isLiteral() {
            return !COMMON_VALUES.contains(text);
        }
    }

    private record Read(String name, String actual, Class<?> reader) {}

    private final StackWalker stack = StackWalker.getInstance(
            Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE, StackWalker.Option.SHOW_HIDDEN_FRAMES));
    private final Predicate<Class<?>> isApplication;
    private final List<Value> substitutes;
    private final Map<String, Read> reads = new ConcurrentSkipListMap<>();

    /** Finding the reader may itself read properties. */
    private final ThreadLocal<Boolean> isNested = ThreadLocal.withInitial(() -> false);

    Variables(Predicate<Class<?>> isApplication, List<Value> substitutes) {
        this.isApplication = isApplication;
        this.substitutes = substitutes;
    }

    void install() throws ReflectiveOperationException {
        var _ = reader(); // Initialises the JDK's classes for this, which read properties too.
        JdkInternals.setEnvironment(new WatchedEnvironment());
        Properties properties = new WatchedProperties();
        properties.putAll(System.getProperties());
        System.setProperties(properties);
    }

    /** Returns other values for each variable read: a number, a flag, none, and the literals that the code may compare it with. */
    List<Value> valuesToTry() throws ReflectiveOperationException {
        List<Value> values = new ArrayList<>();
        for (Map.Entry<String, Read> entry : reads.entrySet()) {
            Read read = entry.getValue();
            Set<String> texts = new LinkedHashSet<>(COMMON_VALUES);
            List<String> literals = JdkInternals.literalsOf(read.reader());
            int at = literals.indexOf(read.name());
            literals.subList(Math.max(0, at - 1), Math.min(literals.size(), at + 3)).stream()
                    .filter(literal ->
                            literal.matches("[\\w-]+") && !literal.equals(read.name())) // Never a path or URL.
                    .forEach(texts::add);
            texts.remove(read.actual());
            int rank = 0;
            for (String text : texts) {
                values.add(new Value(entry.getKey(), text, rank++));
            }
        }
        values.sort(Comparator.comparingInt(Value::rank));
        return values;
    }

    private String read(String kind, String name, String actual) {
        if (isNested.get()) {
            return actual;
        }
        isNested.set(true);
        try {
            Optional<Class<?>> reader = reader();
            if (reader.isEmpty()) {
                return actual;
            }
            String variable = kind + name;
            if (reads.size() < MAX_VARIABLES) {
                reads.putIfAbsent(variable, new Read(name, actual, reader.get()));
            }
            for (Value value : substitutes) {
                if (value.variable().equals(variable)) {
                    return value.text();
                }
            }
            return actual;
        } finally {
            isNested.set(false);
        }
    }

    private Optional<Class<?>> reader() {
        return stack.walk(frames -> frames.<Class<?>>map(StackWalker.StackFrame::getDeclaringClass)
                        .filter(type -> !ACCESSORS.matcher(type.getName()).matches())
                        .findFirst())
                .filter(isApplication);
    }

    private final class WatchedEnvironment extends AbstractMap<String, String> {
        private final Map<String, String> actual = new HashMap<>(System.getenv());

        @Override
        public String get(Object name) {
            return read("the environment variable ", (String) name, actual.get(Objects.requireNonNull(name)));
        }

        @Override
        public boolean containsKey(Object name) {
            return get(name) != null;
        }

        @Override
        public Set<Map.Entry<String, String>> entrySet() {
            return actual.entrySet();
        }
    }

    private final class WatchedProperties extends Properties {
        private static final long serialVersionUID = 1;

        @Override
        public String getProperty(String name) {
            String actual = super.getProperty(name);
            // Each child has its own temporary directory already.
            return name.equals("java.io.tmpdir") ? actual : read("the system property ", name, actual);
        }
    }
}
