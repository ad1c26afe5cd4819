package dev.quorate.core.architecture;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Judges the reports of PIT. Only the profile {@code mutants} runs it: see docs/internals/simulator.md.
 *
 * <p>The mutators are PIT's {@code DEFAULTS}, plus {@code REMOVE_CONDITIONALS} in validation, so that each condition there is
 * forced both ways. Expect survivors in policy, because the simulator and other modules' tests do not
 * take part, and {@code client} gets only its own tests.
 *
 * <p>Each line of {@code surviving-mutants.txt} gives a class, method, mutator and reason, and exempts a fixed number of
 * survivors.
 *
 * <p>A survivor runs every test that reaches it, so PIT skips properties and {@code @Tag("slow")}, which the gate still runs. Use
 * that tag above about a third of a second. Never keep a validator or replica in a static field, where it would leak into the
 * next mutant.
 */
class MutantsCheck {
    private static final double LOWEST_PERCENT = 93;
    private static final Path REASONS = Path.of("surviving-mutants.txt");

    /** In these classes, as in validation, every survivor needs a reason: all of a replica outside policy, and a client's voting. */
    private static final Pattern SAFETY_RULES = Pattern.compile("(pbft|minbft|quorum|smr)[.](?!policy[.]).*"
            + "|client.*[.](ClientProtocol|CallScheduler|ClientSession|PendingReads)");

    private static final List<Mutant> MUTANTS = new ArrayList<>();

    /** @param group "validation", or the package of a class of the protocols */
    private record Mutant(String group, String type, String method, String mutator, String line, boolean isKilled) {
        String key() {
            return type + "#" + method + " " + mutator;
        }

        boolean needsReason() {
            return !isKilled
                    && (group.equals("validation") || SAFETY_RULES.matcher(type).matches());
        }
    }

    @BeforeAll
    static void readReports() throws Exception {
        for (String run : List.of("validation", "client", "protocols")) {
            File report = new File("target/mutants/" + run + "/mutations.xml");
            if (report.exists()) {
                NodeList all = DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(report)
                        .getElementsByTagName("mutation");
                for (int i = 0, count = all.getLength(); i < count; i++) {
                    MUTANTS.add(mutant(run, (Element) all.item(i)));
                }
            }
        }
        assertThat(MUTANTS)
                .as("mutants: does mutants.classes name a class in full?")
                .isNotEmpty();
        MUTANTS.stream()
                .collect(groupingBy(Mutant::group, TreeMap::new, toList()))
                .forEach((group, its) ->
                        System.out.printf("%-10s %5d mutants, %5.1f %% killed%n", group, its.size(), percent(its)));
    }

    /** Nested classes count as their outer class, and lambdas as their method. */
    private static Mutant mutant(String run, Element mutation) {
        String type = text(mutation, "mutatedClass").replaceAll("^dev.quorate.core.|[$].*", "");
        return new Mutant(
                run.equals("validation") ? run : type.substring(0, type.indexOf('.')),
                type,
                text(mutation, "mutatedMethod").replaceAll("^lambda[$]|[$]\\d+$", ""),
                text(mutation, "mutator").replaceAll(".*[.]|Mutator", ""),
                text(mutation, "lineNumber"),
                Boolean.parseBoolean(mutation.getAttribute("detected")));
    }

    private static String text(Element mutation, String name) {
        return mutation.getElementsByTagName(name).item(0).getTextContent();
    }

    private static double percent(List<Mutant> mutants) {
        return 100.0 * mutants.stream().filter(Mutant::isKilled).count() / mutants.size();
    }

    @Test
    void enoughMutantsDie() {
        assumeTrue(System.getProperty("mutants.classes") == null, "only some classes ran");

        assertThat(percent(MUTANTS)).isGreaterThanOrEqualTo(LOWEST_PERCENT);
    }

    @Test
    void everySurvivorInValidationAndSafetyRulesHasAReason() throws IOException {
        Map<String, Integer> excused = new TreeMap<>();
        for (String line : Files.readAllLines(REASONS)) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] words = line.split(" +", 4);
                assertThat(words).as("class#method, mutator, count and reason").hasSize(4);
                excused.merge(words[0] + " " + words[1], Integer.parseInt(words[2]), Integer::sum);
            }
        }

        Map<String, List<Mutant>> survivors =
                MUTANTS.stream().filter(Mutant::needsReason).collect(groupingBy(Mutant::key, TreeMap::new, toList()));
        survivors.entrySet().removeIf(same -> same.getValue().size() <= excused.getOrDefault(same.getKey(), 0));

        assertThat(survivors.values().stream()
                        .flatMap(List::stream)
                        .map(mutant -> mutant.key() + " in line " + mutant.line()))
                .as("survivors that need a test, or a reason in %s", REASONS)
                .isEmpty();
    }
}
