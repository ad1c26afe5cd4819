package dev.quorate.project;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.quorate.core.ReplicaHealth;
import dev.quorate.project.Sources.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Keeps the alerting rules, Grafana's dashboard and the guide in step with what a replica exports and logs. */
class MonitoringFilesTest {
    private static final String GUIDE = "docs/operate/warnings.md";
    private static final String ALERTS = "starter/deploy/alerts.yaml";
    private static final String ALERT_TESTS = "starter/deploy/alerts-test.yaml";
    private static final String GRAFANA = "starter/deploy/grafana.json";

    private static String metrics;

    @BeforeAll
    static void scrapeAReplica(@TempDir Path dir) throws IOException {
        metrics = Scrape.in(dir).replica();
    }

    /** The first group of each match. */
    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    /** What is in backticks in the first column of the tables in a section of a guide. */
    private static List<String> listed(String guide, String heading) {
        String section = Pages.text(guide).split("\n## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
        return find("`([^`]+)`", String.join("\n", find("^\\| (`.*?) \\|", section)));
    }

    @ParameterizedTest
    @ValueSource(strings = {GUIDE, ALERTS, ALERT_TESTS, GRAFANA})
    void whatPeopleLookForIsMeasured(String file) {
        List<String> exported = new ArrayList<>(find("^(\\w+)[ {]", metrics));
        exported.addAll(find("^# TYPE (\\w+)", metrics));
        assertThat(find("\\b((?:quorate|jvm)_\\w+)", Pages.text(file)))
                .isNotEmpty()
                .isSubsetOf(exported);
    }

    @Test
    void theGuideListsAllStates() {
        assertThat(listed("docs/operate/status.md", "What the status shows"))
                .containsAll(Arrays.stream(ReplicaHealth.values())
                        .map(ReplicaHealth::label)
                        .toList());
    }

    @Test
    void eachAlertIsListedAndTested() {
        List<String> alerts = find("- alert: (\\w+)", Pages.text(ALERTS));
        assertThat(listed("docs/operate/runbook.md", "An alert fires")).containsExactlyInAnyOrderElementsOf(alerts);
        assertThat(find("alertname=\"(\\w+)\"", Pages.text(ALERT_TESTS))).containsExactlyInAnyOrderElementsOf(alerts);
    }

    @Test
    void theWarningsInTheGuideAreLogged() {
        StringBuilder code = new StringBuilder();
        for (Source source : Sources.withStarterIn("src/main/java")) {
            code.append(source.text().replaceAll("\"\\s*\\+ \"", ""));
        }
        assertThat(listed("docs/operate/logs.md", "A line in the log"))
                .isNotEmpty()
                .allMatch(warning -> code.indexOf(warning) >= 0);
    }

    @Test
    void theAlertsPassTheirTests() throws IOException, InterruptedException {
        promtool("test", "rules", Sources.ROOT.resolve(ALERT_TESTS).toString());
    }

    @Test
    void theQueriesOfGrafanaAreValid(@TempDir Path dir) throws IOException, InterruptedException {
        ObjectMapper json = new ObjectMapper();
        List<Map<String, String>> rules = new ArrayList<>();
        for (JsonNode panel : json.readTree(Pages.text(GRAFANA)).get("panels")) {
            for (JsonNode target : panel.path("targets")) {
                String query = target.get("expr").asString("");
                assertThat(query).as("keeps clusters apart").contains("job=\"$job\"");
                assertThat(query).as("works at any scrape interval").doesNotContainPattern("rate\\([^)]*\\[\\d");
                rules.add(Map.of("record", "query" + rules.size(), "expr", query.replace("$__rate_interval", "4m")));
            }
        }
        assertThat(rules).isNotEmpty();
        String file = json.writeValueAsString(Map.of("groups", List.of(Map.of("name", "grafana", "rules", rules))));
        promtool(
                "check",
                "rules",
                Files.writeString(dir.resolve("rules.yaml"), file).toString());
    }

    /** Each scraped replica of four is given as its health and its working peers, or as {@code down}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ready 3                                 | 2 | 4
        ready 2                                 | 1 | 3
        catching-up 3                           | 1 | 3
        no-quorum 1                             | 0 | 1
        stalled 3                               | 0 | 3
        down                                    | 0 | 0
        ready 2, down                           | 1 | 3
        ready 3, ready 3, ready 3, ready 3      | 2 | 4
        ready 3, ready 3, ready 3, ready 0      | 2 | 4
        ready 3, ready 3, ready 3, stalled 3    | 1 | 4
        ready 2, ready 2, ready 2, down         | 1 | 3
        no-quorum 1, no-quorum 1, ready 3, down | 0 | 1
        ready 3, down, down, down               | 0 | 4
        """)
    void theDashboardJudgesTheClusterByAnyNumberOfReplicas(String scraped, int state, int working, @TempDir Path dir)
            throws IOException, InterruptedException {
        List<Map<String, String>> series = new ArrayList<>();
        for (String replica : scraped.split(", ", -1)) {
            String[] words = replica.split(" ", -1);
            String labels = "{job=\"$job\", instance=\"" + series.size() + "\"";
            BiConsumer<String, Object> add =
                    (name, value) -> series.add(Map.of("series", name + "}", "values", "" + value));
            add.accept("up" + labels, words.length - 1);
            if (words.length > 1) {
                add.accept("quorate_ready" + labels, words[0].equals("ready") ? 1 : 0);
                add.accept("quorate_health" + labels + ", state=\"" + words[0] + "\"", 1);
                add.accept("quorate_working_peers" + labels, words[1]);
                add.accept("quorate_replicas" + labels, 4);
                add.accept("quorate_quorum" + labels, 3);
            }
        }
        ObjectMapper json = new ObjectMapper();
        JsonNode panels = json.readTree(Pages.text(GRAFANA)).get("panels");
        List<?> checks = List.of(shows(panels.get(0), state), shows(panels.get(1), working));
        Map<String, ?> test = Map.of("interval", "1m", "input_series", series, "promql_expr_test", checks);
        Path file = dir.resolve("test.yaml");
        json.writeValue(file.toFile(), Map.of("tests", List.of(test)));

        promtool("test", "rules", file.toString());
    }

    private static Map<String, ?> shows(JsonNode panel, int value) {
        return Map.of(
                "expr", panel.at("/targets/0/expr"), "exp_samples", List.of(Map.of("labels", "{}", "value", value)));
    }

    private static void promtool(String... arguments) throws IOException, InterruptedException {
        List<String> command =
                Stream.concat(Stream.of("promtool"), Stream.of(arguments)).toList();
        Process process;
        try {
            process = new ProcessBuilder(command).redirectErrorStream(true).start();
        } catch (IOException e) {
            process = abort("promtool is missing: install Debian's package prometheus");
        }
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
