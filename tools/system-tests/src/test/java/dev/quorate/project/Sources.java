package dev.quorate.project;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Java sources of Quorate's modules. */
final class Sources {
    /** Surefire runs in the module's directory. */
    static final Path ROOT = Path.of("").toAbsolutePath().getParent().getParent();

    static final Path EXAMPLES = ROOT.resolve("docs/examples");

    private Sources() {}

    /** One file. Its name is qualified, such as {@code dev.quorate.core.Replica}. */
    record Source(String name, Path file) {
        String packageName() {
            return name.substring(0, name.lastIndexOf('.'));
        }

        String simpleName() {
            return name.substring(name.lastIndexOf('.') + 1);
        }

        boolean isPackageInfo() {
            return name.endsWith(".package-info");
        }

        String text() {
            return read(file);
        }
    }

    /** The folder of each module of the build, by its name. */
    static SortedMap<String, Path> modules() {
        SortedMap<String, Path> modules = new TreeMap<>();
        for (String folder : groups("<module>(.+)</module>", read(ROOT.resolve("pom.xml")))) {
            modules.put(Path.of(folder).getFileName().toString(), ROOT.resolve(folder));
        }
        modules.remove("tools"); // Only a parent.
        return modules;
    }

    /** The packages in a descriptor's first block of exports. Later ones are for hooks, or for other modules of Quorate. */
    static Set<String> stablePackages() {
        return modules().values().stream()
                .map(module -> module.resolve("src/main/java/module-info.java"))
                .filter(Files::exists)
                .flatMap(file -> groups("\\n\\n((?: +exports [\\w.]+;\\n)+)", read(file)).stream())
                .flatMap(block -> groups("exports (.+);", block).stream())
                .collect(Collectors.toSet());
    }

    /** Quorate's own sources in that folder of each module, such as {@code src/main/java}. */
    static List<Source> in(String folder) {
        return withStarterIn(folder).stream()
                .filter(source -> source.name().startsWith("dev."))
                .toList();
    }

    /** As {@link #in}, plus the sources of the starter, which is written as a user's project. */
    static List<Source> withStarterIn(String folder) {
        List<Source> sources = new ArrayList<>();
        for (Path module : modules().values()) {
            Path base = module.resolve(folder);
            if (Files.isDirectory(base)) {
                files(base, ".java").forEach(file -> sources.add(new Source(name(base.relativize(file)), file)));
            }
        }
        return sources;
    }

    static List<Path> files(Path folder, String suffix) {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies a project from {@code docs/examples}, without anything that a build has left there. */
    static void copyExample(String name, Path project) throws IOException {
        Path example = EXAMPLES.resolve(name);
        for (Path file : files(example, "")) {
            if (Files.isRegularFile(file) && !file.startsWith(example.resolve("target"))) {
                Path copy = project.resolve(example.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }

    private static String name(Path relative) {
        return relative.toString().replaceAll("\\.java$", "").replaceAll("[/\\\\]", ".");
    }

    /** The first group of each match. */
    static List<String> groups(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
