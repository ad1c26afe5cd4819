package dev.quorate.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Summarises Surefire's reports at the end of a build: the slowest tests, missing prerequisites, and each module's counts.
 * {@code .ci/run} runs this source file alone, so it may use only the JDK.
 */
public final class BuildReport {
    private static final int DEPTH_OF_REPORTS = 5;

    /** The cases of a parameterised test count together. */
    private final Map<String, Double> seconds = new TreeMap<>();

    /** For each missing prerequisite, the classes that need it. */
    private final Map<String, Set<String>> skipped = new TreeMap<>();

    private final Map<String, Counts> modules = new TreeMap<>();
    private final Counts total = new Counts();

    private static final class Counts {
        private int run;
        private int failures;
        private int errors;
        private int skipped;

        void add(Element test) {
            run++;
            failures += count(test, "failure");
            errors += count(test, "error");
            skipped += count(test, "skipped");
        }

        private static int count(Element test, String outcome) {
            return Math.min(1, test.getElementsByTagName(outcome).getLength());
        }

        String asRow(String module) {
            int failed = failures + errors;
            return String.format(Locale.ROOT, "  %-20s%6d%8d%9d", module, run - failed - skipped, failed, skipped);
        }

        /** Has the form of Surefire's closing line, which scripts look for. */
        String asTotal() {
            return "Tests run: " + run + ", Failures: " + failures + ", Errors: " + errors + ", Skipped: " + skipped;
        }
    }

    private BuildReport() {}

    /** Runs in the project's root. The arguments are the build's start in milliseconds since 1970, and how many slow tests to list. */
    public static void main(String[] args) throws IOException {
        lines(Path.of("."), Instant.ofEpochMilli(Long.parseLong(args[0])), Integer.parseInt(args[1]))
                .forEach(line -> System.out.println("[INFO] " + line));
    }

    /** Ignores reports from before {@code since}, and the copies that {@code .ci/nightly} keeps. */
    static List<String> lines(Path root, Instant since, int slowest) throws IOException {
        BuildReport report = new BuildReport();
        try (Stream<Path> files = Files.find(
                root,
                DEPTH_OF_REPORTS,
                (file, attributes) -> file.getFileName().toString().matches("TEST-.*\\.xml")
                        && file.getParent().endsWith("target/surefire-reports")
                        && !attributes.lastModifiedTime().toInstant().isBefore(since))) {
            for (Path file : files.toList()) {
                report.read(file);
            }
        }
        return report.modules.isEmpty() ? List.of("No test ran.") : report.lines(slowest);
    }

    private List<String> lines(int slowest) {
        List<String> lines = new ArrayList<>();
        if (slowest > 0) {
            lines.add("The slowest tests:");
        }
        seconds.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(slowest)
                .forEach(test -> lines.add(String.format(Locale.ROOT, "%7.1f s  %s", test.getValue(), test.getKey())));
        if (!skipped.isEmpty()) {
            lines.add("Skipped for a missing prerequisite (see CONTRIBUTING.md):");
        }
        skipped.forEach((reason, classes) -> lines.add("  " + reason + ": " + String.join(", ", classes)));
        lines.add("Tests                 passed  failed  skipped");
        modules.forEach((module, counts) -> lines.add(counts.asRow(module)));
        lines.add(total.asTotal());
        return lines;
    }

    private void read(Path file) throws IOException {
        NodeList cases;
        try {
            cases = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(file.toFile())
                    .getElementsByTagName("testcase");
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(file + " is no report of Surefire", e);
        }
        String module = file.getName(file.getNameCount() - 4).toString(); // MODULE/target/surefire-reports/FILE
        for (int i = 0; i < cases.getLength(); i++) {
            Element test = (Element) cases.item(i);
            modules.computeIfAbsent(module, first -> new Counts()).add(test);
            total.add(test);
            add(test);
        }
    }

    private void add(Element test) {
        String type = test.getAttribute("classname").replaceAll(".*\\.", "");
        if (test.getElementsByTagName("skipped").item(0) instanceof Element skip) {
            String reason =
                    skip.getAttribute("message").isEmpty() ? skip.getTextContent() : skip.getAttribute("message");
            if (isDeliberate(reason, skip.getTextContent())) {
                return;
            }
            String firstLine = reason.strip().lines().findFirst().orElse("no reason is given");
            skipped.computeIfAbsent(firstLine.replaceFirst("^.*Assumption failed: ", ""), first -> new TreeSet<>())
                    .add(type);
        } else {
            String name = type + "." + test.getAttribute("name").replaceAll("[(\\[{].*", "");
            seconds.merge(name, Double.parseDouble(test.getAttribute("time")), Double::sum);
        }
    }

    /** Whether a test was left to the long suite, or is a clause of a contract that does not apply to the implementation. */
    private static boolean isDeliberate(String reason, String stackTrace) {
        return reason.contains("-Plong")
                || stackTrace
                        .lines()
                        .filter(frame -> frame.contains("at dev.quorate."))
                        .limit(1)
                        .anyMatch(frame -> frame.contains(".testkit."));
    }
}
