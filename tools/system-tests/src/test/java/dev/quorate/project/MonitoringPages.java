package dev.quorate.project;

import static dev.quorate.project.GeneratedPage.capitalized;
import static dev.quorate.project.GeneratedPage.code;
import static dev.quorate.project.GeneratedPage.requiredJavadoc;

import dev.quorate.core.ClusterHealth;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.project.DeployFiles.Node;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the pages on metrics, alerts and health states in docs/reference. */
final class MonitoringPages {
    private static final List<String> METRICS = List.of("Metric", "Type", "Labels", "Meaning");
    private static final Pattern METRIC =
            Pattern.compile("# HELP (quorate_\\w+)(?<!_seconds_max) (.*)\n# TYPE \\1 (\\w+)\n\\w+(\\{.*})?");

    private MonitoringPages() {}

    static String metrics(Scrape scrape) {
        return new GeneratedPage("Metrics", "the descriptions that a replica and a gateway export at `/metrics`")
                .paragraph("""
                    Each process exports its own metrics, along with JVM metrics such as `jvm_memory_used_bytes`. Counters reset at a restart,
                    but not at a reconfiguration. Each histogram has an extra `_max` series. To collect them, see [Monitoring](../operate/monitoring.md).
                    """)
                .heading("A replica")
                .paragraph("""
                    The map's metrics stay at 0 for a service without a map, and the USIG's counters under PBFT. The sizes of the store and
                    the disk are `NaN` for a store without files, as is a write budget that the USIG does not have. If your own code starts the
                    replica, it has to [time the store](../build/embedding.md#probes-and-metrics) to get the times of appends and checkpoints.
                    """)
                .table(METRICS, rows(scrape.replica()))
                .heading("A gateway")
                .table(METRICS, rows(scrape.gateway()))
                .text();
    }

    private static Stream<List<?>> rows(String scraped) {
        return METRIC.matcher(scraped)
                .results()
                .map(metric -> List.of(
                        code(metric.group(1)),
                        metric.group(3),
                        Sources.groups("(\\w+)(?<!\\ble)=\"", Objects.toString(metric.group(4), "")).stream()
                                .map(GeneratedPage::code)
                                .collect(Collectors.joining(", ")),
                        metric.group(2)));
    }

    static String alerts() {
        Node rules = new Node(DeployFiles.yaml().loadFromString(DeployFiles.read("alerts.yaml"))).at("groups.0.rules");
        return new GeneratedPage(
                        "Alerts", "[alerts.yaml](../../starter/deploy/alerts.yaml), which has the exact conditions")
                .paragraph("""
                    An alert fires once its condition has held for the time under "After". [Monitoring](../operate/monitoring.md#alerts) explains
                    how to install the alerts, and how many replicas to scrape.
                    """)
                .table(
                        List.of("Alert", "Severity", "After", "Meaning", "Remedy"),
                        rules.items().stream()
                                .filter(rule -> rule.at("alert").value() != null)
                                .map(rule -> List.of(
                                        code(rule.at("alert").text()),
                                        rule.at("labels.severity").text(),
                                        Objects.toString(rule.at("for").value(), ""),
                                        annotation(rule, "summary"),
                                        annotation(rule, "description"))))
                .text();
    }

    /** With words in place of the values that Prometheus fills in. */
    private static String annotation(Node rule, String name) {
        return capitalized(rule.at("annotations." + name)
                .text()
                .replaceAll("\\{\\{[^}]*labels.instance[^}]*}}", "a replica")
                .replace("{{ $labels.job }}", "the cluster")
                .replace("{{ $labels.limit }}", "that the alert names")
                .replace("{{ $value | humanizeDuration }}", "a given time"));
    }

    static String health() {
        return new GeneratedPage("Health states", "the javadoc of `ReplicaHealth` and `ClusterHealth.State`")
                .paragraph("""
                    Commands, probes and metrics report these states. [Monitoring](../operate/monitoring.md#health) defines the grace period, and
                    shows which state a replica reports if several apply. An observer is a tool such as `kv status`, which asks all replicas.
                    """)
                .heading("A replica")
                .table(
                        List.of("State", "Meaning"),
                        Stream.of(ReplicaHealth.values())
                                .map(state -> List.of(code(state.label()), requiredJavadoc(state))))
                .heading("The cluster")
                .table(
                        List.of("State", "Meaning"),
                        Stream.of(ClusterHealth.State.values())
                                .map(state -> List.of(code(state.label()), requiredJavadoc(state))))
                .text();
    }
}
