package dev.quorate.project;

import dev.quorate.core.Limit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds a page of the reference in Markdown. {@link ReferenceTest} compares it with the committed page. */
final class GeneratedPage {
    private final StringBuilder text = new StringBuilder();

    GeneratedPage(String title, String source) {
        text.append("# ").append(title).append('\n');
        paragraph("*`ReferenceTest` generates this page from " + source + ". Do not edit it.*");
    }

    GeneratedPage heading(String heading) {
        return paragraph("## " + heading);
    }

    GeneratedPage paragraph(String paragraph) {
        if (!paragraph.isBlank()) {
            text.append('\n').append(paragraph.strip()).append('\n');
        }
        return this;
    }

    GeneratedPage list(Stream<String> items) {
        return paragraph(items.map(item -> "- " + item).collect(Collectors.joining("\n")));
    }

    GeneratedPage table(List<String> columns, Stream<List<?>> rows) {
        return paragraph(row(columns) + "|---".repeat(columns.size()) + "|\n"
                + rows.map(GeneratedPage::row).collect(Collectors.joining()));
    }

    private static String row(List<?> cells) {
        return cells.stream()
                .map(cell -> (" " + cell).replace("|", "\\|").replaceFirst("[. ]$", "") + " |")
                .collect(Collectors.joining("", "|", "\n"));
    }

    String text() {
        return text.toString();
    }

    static String code(Object name) {
        return "`" + name + "`";
    }

    static String capitalized(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    /** The javadoc of a constant in Markdown, with one paragraph on each line. */
    static Optional<String> javadoc(Enum<?> constant) {
        String file = "src/main/java/"
                + constant.getDeclaringClass().getNestHost().getName().replace('.', '/') + ".java";
        String source = Sources.modules().values().stream()
                .map(module -> module.resolve(file))
                .filter(path -> path.toFile().exists())
                .map(Sources::read)
                .findFirst()
                .orElseThrow();
        Matcher end = Pattern.compile("\\*/\\s+" + constant.name() + "[(,;]").matcher(source);
        return end.find()
                ? Optional.of(markdown(source.substring(source.lastIndexOf("/**", end.start()) + 3, end.start())))
                : Optional.empty();
    }

    static String requiredJavadoc(Enum<?> constant) {
        return javadoc(constant).orElseThrow(() -> new AssertionError(constant + " needs javadoc for the reference"));
    }

    private static String markdown(String javadoc) {
        return Pattern.compile("\\{@link Limit#(\\w+)}")
                .matcher(javadoc.replaceAll("\\s*\n *\\*?", " ").replaceAll(" +", " "))
                .replaceAll(link -> code(Limit.valueOf(link.group(1)).configName()))
                .replaceAll("\\{@(?:code|link) ([^}]+)}", "`$1`")
                .replaceAll("</?i>", "*")
                .replace(" <p>", "\n")
                .strip();
    }
}
