package dev.quorate.objects.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.objects.StoredMap;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import javax.tools.ToolProvider;

/** Writes and compiles subclasses of {@link Scribbler} that have nothing but fields of random types. */
final class RandomTypes {
    private static final List<String> KEYS = List.of("String", "Long", "Color", "BigDecimal", "Name", "Rank", "Tag");

    /** K stands for the type of a key, V for any type. */
    private static final List<String> FIELDS = List.of(
            "final List<V> # = new ArrayList<>()",
            "final List<V> # = new LinkedList<>()",
            "final List<V> # = Collections.synchronizedList(new ArrayList<>())",
            "final List<V> # = new CopyOnWriteArrayList<>()",
            "final List<V> # = Arrays.asList(null, null, null)",
            "final Deque<V> # = new ArrayDeque<>()",
            "final Queue<V> # = new ArrayBlockingQueue<>(4)",
            "final Queue<K> # = new PriorityQueue<>()",
            "final Set<K> # = new TreeSet<>()",
            "final Set<K> # = new TreeSet<>(Comparator.nullsFirst(Comparator.<K>reverseOrder()))",
            "final Set<K> # = new LinkedHashSet<>()",
            "final Set<Color> # = EnumSet.noneOf(Color.class)",
            "final Map<K, V> # = new TreeMap<>()",
            "final Map<K, V> # = new TreeMap<>()",
            "final Map<K, V> # = new LinkedHashMap<>()",
            "final Map<String, V> # = new TreeMap<>(String.CASE_INSENSITIVE_ORDER)",
            "final Map<String, V> # = new ConcurrentSkipListMap<>()",
            "final Map<Color, V> # = new EnumMap<>(Color.class)",
            "Optional<V> # = Optional.empty()",
            "R #",
            "K #",
            "double #");

    private static final List<String> IMMUTABLE_VALUES = List.of(
            "K",
            "Double",
            "R",
            "Optional<V>",
            "List<V>",
            "Collection<K>",
            "Set<K>",
            "SortedSet<K>",
            "Map<K, V>",
            "SortedMap<K, V>");
    private static final List<String> OTHER_VALUES =
            List.of("byte[]", "Deque<V>", "LinkedHashSet<K>", "LinkedHashMap<K, V>");

    private static final List<String> RECORDS = List.of(
            "record #(V a, V b) {}",
            "record #(List<V> a) { # { if (a.isEmpty()) throw new IllegalArgumentException(); } }",
            "record #(List<V> a) { # { a = List.copyOf(a); } }",
            "record #(List<V> a) { # { a = new ArrayList<>(a); } }",
            "record #(Set<K> a, V b) { # { a = Set.copyOf(a); } }");

    private final Random random;
    private final StringBuilder members = new StringBuilder();
    private int records;
    private boolean isStored;

    private RandomTypes(long seed) {
        this.random = new Random(seed);
    }

    /** The loader has a class {@code Types$T<seed>} for each seed below {@code count}. */
    static URLClassLoader compile(int count, Path directory) throws IOException, URISyntaxException {
        StringBuilder source =
                new StringBuilder("import java.math.*; import java.util.*; import java.util.concurrent.*;"
                        + " import dev.quorate.objects.StoredMap; import dev.quorate.objects.fuzz.Scribbler;"
                        + " import dev.quorate.objects.fuzz.RandomValues.*; public class Types {\n");
        for (int seed = 0; seed < count; seed++) {
            source.append("public static class T" + seed + " extends Scribbler {\n" + source(seed) + "}\n");
        }
        Path file = Files.writeString(directory.resolve("Types.java"), source + "}");
        String classPath = home(Scribbler.class) + File.pathSeparator + home(StoredMap.class);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", classPath, file.toString()))
                .isZero();
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, Scribbler.class.getClassLoader());
    }

    private static Path home(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /** The members of the class of a seed. */
    static String source(long seed) {
        RandomTypes types = new RandomTypes(new Random(seed).nextLong());
        for (int i = 0; i < 3; i++) {
            types.add(types.expand(types.pick(FIELDS), 2).replace("#", "plain" + i) + ";");
        }
        if (seed % 3 == 0) {
            types.isStored = true;
            types.add(types.expand("final StoredMap<String, V> stored = new StoredMap<>();", 1));
        }
        if (seed % 4 == 0) {
            types.add("transient Object cache;");
        }
        return types.members.toString();
    }

    private void add(String member) {
        members.append(member).append('\n');
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String expand(String template, int depth) {
        String key = pick(KEYS);
        StringBuilder text = new StringBuilder();
        for (String word : template.split("\\b", -1)) {
            text.append(
                    switch (word) {
                        case "K" -> key;
                        case "V" -> value(depth);
                        case "R" -> record(depth);
                        default -> word;
                    });
        }
        return text.toString();
    }

    private String value(int depth) {
        return depth <= 0
                ? pick(KEYS)
                : expand(pick(isStored || random.nextInt(4) > 0 ? IMMUTABLE_VALUES : OTHER_VALUES), depth - 1);
    }

    private String record(int depth) {
        String name = "Record" + records++;
        add(expand(pick(RECORDS), depth).replace("#", name));
        return name;
    }
}
