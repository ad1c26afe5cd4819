package dev.quorate.simulatedapp.planted;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A change to a source file that can be switched on while the program runs.
 *
 * @param type its path below {@code dev/quorate/core}, or below {@code dev/quorate} if that begins with {@code objects}
 * @param site code that occurs once in the file, with any line breaks. {@code [[} and {@code ]]} mark an expression, a statement or an empty place
 * @param faulty what runs instead of the marked code
 */
record Edit(String type, String site, String faulty) {
    record Insertion(int offset, String text) {}

    Path file() {
        return Path.of(
                type.startsWith("objects/")
                        ? "../../extensions/bft-objects/src/main/java/dev/quorate"
                        : "../../bft-core/src/main/java/dev/quorate/core",
                type + ".java");
    }

    /** The text to put before and after the marked code. Nothing is removed, so several edits may share a site. */
    List<Insertion> insertions(String source, String condition) {
        String[] parts = site.split("\\[\\[|]]", -1);
        List<MatchResult> matches = Pattern.compile(regex(parts[0]) + "(" + regex(parts[1]) + ")" + regex(parts[2]))
                .matcher(source)
                .results()
                .toList();
        if (matches.size() != 1) {
            throw new IllegalStateException(
                    type + " has " + matches.size() + " places like " + site + ": adapt the planted fault");
        }
        int start = matches.get(0).start(1);
        int end = matches.get(0).end(1);
        if (start == end) {
            return List.of(new Insertion(start, "if (" + condition + ") {" + faulty + "}"));
        }
        return parts[1].endsWith(";")
                ? List.of(
                        new Insertion(start, "{ if (" + condition + ") {" + faulty + "} else "),
                        new Insertion(end, "}"))
                : List.of(new Insertion(start, "(" + condition + " ? " + faulty + " : "), new Insertion(end, ")"));
    }

    private static String regex(String code) {
        return Stream.of(code.split(" ", -1)).map(Pattern::quote).collect(Collectors.joining("\\s+"));
    }
}
