package dev.quorate.project;

import static dev.quorate.project.Sources.ROOT;
import static dev.quorate.project.Sources.read;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The project's documentation, as files. */
final class Pages {
    private Pages() {}

    /** All pages in Markdown. */
    static List<Path> all() {
        List<Path> pages = Stream.of(
                        "README.md",
                        "CHANGELOG.md",
                        "CONTRIBUTING.md",
                        "starter/README.md",
                        "bft-sample-kv/README.md",
                        "tools/benchmark/README.md",
                        "testing/bft-simulator/src/test/scenarios.md")
                .map(ROOT::resolve)
                .collect(Collectors.toCollection(ArrayList::new));
        pages.addAll(Sources.files(ROOT.resolve("docs"), ".md"));
        return pages;
    }

    static String text(String page) {
        return read(ROOT.resolve(page));
    }

    static List<String> lines(String page) {
        return text(page).lines().toList();
    }

    /** The code blocks of a page in one language. */
    static List<String> blocks(String page, String language) {
        Matcher block = Pattern.compile("^```" + language + "\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE)
                .matcher(page);
        return block.results().map(found -> found.group(1)).toList();
    }

    /** What links to the headings of a page are called. */
    static List<String> anchors(String page) {
        return page.lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("^#+ ", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "")
                        .replace(' ', '-'))
                .toList();
    }
}
