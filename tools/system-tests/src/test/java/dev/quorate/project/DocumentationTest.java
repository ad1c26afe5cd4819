package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.message.MessageSizes;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MessageType.Proof;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Mode.Permission;
import dev.quorate.simulator.fault.Feature;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the tables of the documentation say about the code is true. */
class DocumentationTest {
    private static final Pattern SCENARIO = Pattern.compile("^- \\*\\*([A-Z]\\d+)\\*\\* ");
    private static final Pattern HISTORY = Pattern.compile("^\\*\\*(H\\d+): ");
    private static final Pattern TEST = Pattern.compile("void ([a-z]\\d+)[A-Z]\\w*\\(");
    /** In a test's name or that of one of its cases, such as "H4, C4 at the primary"; or in a comment: "History H10". */
    private static final Pattern MARK = Pattern.compile("(?:\"(?:MinBFT: |[A-Z]\\d+, )?|[Hh]istory )(H\\d+)\\b");

    @Test
    void everyScenarioHasATest() {
        Set<String> tested = inTests(TEST);
        List<String> scenarios = ids("testing/bft-simulator/src/test/scenarios.md", SCENARIO);

        assertThat(scenarios).doesNotHaveDuplicates().hasSizeGreaterThanOrEqualTo(102);
        assertThat(scenarios).isSubsetOf(tested);
    }

    @Test
    void everyHistoryIsPlayedByATest() {
        Set<String> played = inTests(TEST);
        played.addAll(inTests(MARK));
        assertThat(ids("docs/internals/histories.md", HISTORY)).hasSize(10).isSubsetOf(played);
    }

    private static Set<String> inTests(Pattern pattern) {
        return Sources.withStarterIn("src/test/java").stream()
                .flatMap(source -> pattern.matcher(source.text()).results())
                .map(found -> found.group(1).toUpperCase(Locale.ROOT))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<String> ids(String page, Pattern pattern) {
        return Pages.lines(page).stream()
                .flatMap(line -> pattern.matcher(line).results())
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void everyClassThatTheArchitectureNamesExists() {
        String page = Pages.text("docs/internals/architecture.md");
        List<String> classes = Stream.of("src/main/java", "src/test/java")
                .flatMap(folder -> Sources.in(folder).stream())
                .map(Sources.Source::simpleName)
                .toList();

        assertThat(Sources.groups(
                        "`([A-Z]\\w+)",
                        page.substring(page.indexOf("## Reading the code"), page.indexOf("## Threads"))))
                .hasSizeGreaterThan(50)
                .isSubsetOf(classes);
    }

    @Test
    void everyFeatureOfTheSimulatorIsDescribed() {
        assertThat(Pages.text("docs/internals/simulator.md"))
                .contains(Arrays.stream(Feature.values())
                        .map(feature -> "`" + feature.label() + "`")
                        .toList());
    }

    @Test
    void theUsigGuideRegistersTheProviderThatIsTested() {
        String registration =
                Pages.text("docs/build/custom-usig.md").split("```text\n", 2)[1].split("\n", 2)[0];
        assertThat(Pages.lines(
                        "testing/bft-usig-testkit/src/test/resources/META-INF/services/dev.quorate.usig.UsigProvider"))
                .contains(registration);
    }

    /** The table is in the comment of {@link Mode}. */
    @ParameterizedTest
    @EnumSource
    void everyModeIsDocumentedWithWhatItPermits(Mode mode) {
        String permits = List.of(Permission.CHANGE_VIEWS, Permission.VOTE, Permission.BLAME, Permission.READ).stream()
                .map(permission -> mode.permits(permission) ? " yes" : " -")
                .collect(Collectors.joining());
        assertThat(Pages.lines("bft-core/src/main/java/dev/quorate/core/smr/Mode.java"))
                .anyMatch(line -> line.replaceAll(" +", " ").equals(" * " + mode + permits));
    }

    @ParameterizedTest
    @EnumSource
    void everyMessageIsDocumentedWithItsProof(MessageType type) {
        String name = type.name().replaceFirst("^MIN_", "").replace('_', '-');
        boolean isOfMinBft = type.name().startsWith("MIN_") || type == MessageType.FETCH_LOG;
        String proof = proof(type.proof(), isOfMinBft);
        List<String> pages = isOfMinBft ? List.of("minbft.md") : List.of("pbft.md", "replication.md");
        assertThat(pages.stream().flatMap(page -> Pages.lines("docs/internals/" + page).stream()))
                .anyMatch(line -> names(line).contains(name) && line.endsWith("| " + proof + "|"));
    }

    private static String proof(Proof proof, boolean isOfMinBft) {
        return switch (proof) {
            case CHANNEL -> "";
            case SIGNATURE -> isOfMinBft ? "signature " : "yes ";
            case UI -> "UI ";
        };
    }

    /** The messages that a row of a table is about. */
    private static List<String> names(String line) {
        return line.startsWith("| ")
                ? Arrays.asList(line.substring(2, line.indexOf(" |"))
                        .replaceAll("\\(.*\\)", "")
                        .split(", ", -1))
                : List.of();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 7, 10, 31, 100})
    void whatAClusterOfAnySizeTakesIsDocumented(int n) {
        QuorumSystem quorums = QuorumSystem.of(Protocol.PBFT, n);
        double newView = new MessageSizes(n, quorums.certificate(), 64, Limits.defaults(), false).newView() / 1e6;
        assertThat(Pages.lines("docs/operate/sites.md"))
                .contains(String.format(
                        Locale.ROOT,
                        newView < 10 ? "| %d | %d | %d | %d | %.1f MB |" : "| %d | %d | %d | %d | %.0f MB |",
                        n,
                        quorums.f(),
                        quorums.certificate(),
                        2 * n * (n - 1),
                        newView));
    }
}
