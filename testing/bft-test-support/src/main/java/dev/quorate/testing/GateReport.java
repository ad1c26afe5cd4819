package dev.quorate.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Reads Surefire's reports of all modules, and prints the slowest tests, and those that were skipped with their reasons. */
public final class GateReport {
    private static final int SLOWEST = 20;
    private static final int DEPTH_OF_REPORTS = 5;

    /** The cases of a parameterised test count together. */
    private final Map<String, Double> seconds = new TreeMap<>();

    /** For each reason, how many tests of each class it has skipped. */
    private final Map<String, Map<String, Integer>> skipped = new TreeMap<>();

    private GateReport() {}

    /** The arguments are the project's root, and the second since 1970 at which the build began. */
    public static void main(String[] args) throws IOException {
        lines(Path.of(args[0]), Instant.ofEpochSecond(Long.parseLong(args[1]))).forEach(System.out::println);
    }

    /** Reports from before {@code since} are those of earlier builds, and do not count. */
    static List<String> lines(Path root, Instant since) throws IOException {
        GateReport report = new GateReport();
        try (Stream<Path> files = Files.find(
                root,
                DEPTH_OF_REPORTS,
                (file, attributes) -> file.getFileName().toString().matches("TEST-.*\\.xml")
                        && !attributes.lastModifiedTime().toInstant().isBefore(since))) {
            for (Path file : files.toList()) {
                report.read(file);
            }
        }
        return report.lines();
    }

    private List<String> lines() {
        List<String> lines = new ArrayList<>(List.of("The slowest tests:"));
        seconds.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(SLOWEST)
                .forEach(test -> lines.add(String.format(Locale.ROOT, "%7.1f s  %s", test.getValue(), test.getKey())));
        lines.add(skipped.isEmpty() ? "No test was skipped." : "Skipped:");
        skipped.forEach((reason, classes) -> {
            lines.add("  " + reason);
            classes.forEach((name, count) -> lines.add(String.format(Locale.ROOT, "%7d of %s", count, name)));
        });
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
        for (int i = 0; i < cases.getLength(); i++) {
            add((Element) cases.item(i));
        }
    }

    private void add(Element test) {
        String type = test.getAttribute("classname").replaceAll(".*\\.", "");
        if (test.getElementsByTagName("skipped").item(0) instanceof Element skip) {
            String reason =
                    skip.getAttribute("message").isEmpty() ? skip.getTextContent() : skip.getAttribute("message");
            String firstLine = reason.strip().lines().findFirst().orElse("no reason is given");
            skipped.computeIfAbsent(firstLine.replaceFirst("^.*Assumption failed: ", ""), first -> new TreeMap<>())
                    .merge(type, 1, Integer::sum);
        } else {
            String name = type + "." + test.getAttribute("name").replaceAll("[(\\[{].*", "");
            seconds.merge(name, Double.parseDouble(test.getAttribute("time")), Double::sum);
        }
    }
}
