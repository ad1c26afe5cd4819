package dev.quorate.operator.status;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.Trouble;
import dev.quorate.core.config.ChangeText;
import dev.quorate.core.health.ClockOffsets;
import dev.quorate.operator.cli.DurabilityName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What the replicas say about themselves, for people. */
final class StatusTable {
    private static final List<String> HEADINGS = List.of(
            "replica",
            "address",
            "view",
            "primary",
            "ordered",
            "executed",
            "stable",
            "pending",
            "connected to",
            "clients",
            "rejected",
            "surplus",
            "durability",
            "levels",
            "service",
            "health");

    private StatusTable() {}

    /** One line about the configuration in effect. */
    static String heading(ClusterConfig config) {
        return config.protocol().configName() + ", " + config.n() + " replicas, tolerates " + ChangeText.faults(config)
                + "; "
                + config.epoch() + ", level " + config.versions().level() + ", service version "
                + config.versions().service();
    }

    /** The lines of a table with a row for each replica. */
    static List<String> lines(ClusterConfig config, Map<ReplicaId, ReplicaStatus> answers) {
        List<List<String>> rows = new ArrayList<>();
        ClusterHealth health = ClusterHealth.of(config, answers);
        rows.add(HEADINGS);
        for (ReplicaInfo replica : config.replicas()) {
            ReplicaStatus status = answers.get(replica.id());
            rows.add(
                    status == null
                            ? List.of(number(config, replica.id()), ChangeText.address(replica), "no answer")
                            : row(config, replica, status, health.health(replica.id())));
        }
        List<String> lines = new ArrayList<>(align(rows));
        answers.values()
                .forEach(status -> status.rejoining()
                        .ifPresent(from -> lines.add("replica " + number(config, status.replica())
                                + " has lost its store, and does not vote until "
                                + (from.value() == 0
                                        ? "a quorum has ordered its rejoin"
                                        : "the checkpoint at " + from.value() + " is stable"))));
        for (ReplicaInfo replica : config.replicas()) {
            ReplicaHealth found = health.health(replica.id());
            if (!found.isReady() && found != ReplicaHealth.NO_ANSWER && found != ReplicaHealth.REJOINING) {
                lines.add("replica " + replica.number() + " is not ready: " + found.description());
            }
        }
        answers.forEach((id, status) -> status.trouble()
                .ifPresent(trouble -> lines.add("replica " + number(config, id) + ": " + trouble + ". "
                        + trouble.kind().advice())));
        answers.forEach((id, status) -> status.details()
                .clockOffset()
                .map(Duration::toMillis)
                .filter(offset -> ClockOffsets.isDrift(config, offset))
                .ifPresent(offset -> lines.add("the clock of replica " + number(config, id) + " is "
                        + ClockOffsets.describe(offset) + " those of its peers: check NTP")));
        health.missingLinks()
                .forEach(link -> lines.add(health.describe(link) + ": check their firewalls and their logs"));
        mixedJava(config, answers).ifPresent(lines::add);
        lines.addAll(accusations(config, answers));
        return lines;
    }

    /** Java does not promise how many entries a stream reads, and a call's budget counts them. */
    private static Optional<String> mixedJava(ClusterConfig config, Map<ReplicaId, ReplicaStatus> answers) {
        Map<Integer, List<String>> replicas = new TreeMap<>();
        answers.forEach(
                (id, status) -> replicas.computeIfAbsent(status.details().javaVersion(), version -> new ArrayList<>())
                        .add(number(config, id)));
        replicas.remove(0);
        if (replicas.size() < 2 || !CallRules.of(config).hasBudget()) {
            return Optional.empty();
        }
        String versions = replicas.entrySet().stream()
                .map(each -> "Java " + each.getKey() + " at " + String.join(",", each.getValue()))
                .collect(Collectors.joining("; "));
        return Optional.of("the replicas run on different versions of Java (" + versions
                + "), so a call may exceed its budget at only some of them. Search their logs for 'half of its budget'. "
                + Trouble.ADVICE);
    }

    /** Who is faulty, as others say. More than {@code f} of them cannot all lie. */
    private static List<String> accusations(ClusterConfig config, Map<ReplicaId, ReplicaStatus> answers) {
        Map<ReplicaId, List<ReplicaId>> accusers = new TreeMap<>();
        answers.forEach((accuser, status) -> status.faulty()
                .forEach(accused -> accusers.computeIfAbsent(accused, id -> new ArrayList<>())
                        .add(accuser)));
        List<String> lines = new ArrayList<>();
        accusers.forEach((accused, by) -> {
            String names =
                    by.stream().map(id -> "replica " + number(config, id)).collect(Collectors.joining(", "));
            String name = "replica " + number(config, accused);
            lines.add(
                    by.size() > config.f()
                            ? name + " is faulty: it contradicted itself or a quorum, according to " + names
                            : names + " calls " + name + " faulty, but too few replicas confirm that");
        });
        return lines;
    }

    /** What people call a replica: its id may change when the cluster does. */
    private static String number(ClusterConfig config, ReplicaId id) {
        return String.valueOf(config.hasReplica(id.value()) ? config.replica(id).number() : id.value());
    }

    private static List<String> row(
            ClusterConfig config, ReplicaInfo replica, ReplicaStatus status, ReplicaHealth health) {
        String peers = status.connectedReplicas().stream()
                .map(peer -> number(config, peer))
                .collect(Collectors.joining(","));
        return List.of(
                number(config, replica.id()),
                ChangeText.address(replica),
                String.valueOf(status.view().number()),
                number(config, status.primary()),
                String.valueOf(status.ordered().value()),
                String.valueOf(status.executed().value()),
                String.valueOf(status.stable().value()),
                String.valueOf(status.pendingRequests()),
                peers.isEmpty() ? "none" : peers,
                String.valueOf(status.connectedClients()),
                String.valueOf(status.rejectedMessages()),
                String.valueOf(status.surplusMessages()),
                status.durability().map(DurabilityName::nameOf).orElse("no store"),
                range(status.supported().oldestLevel(), status.supported().newestLevel()),
                range(status.supported().oldestService(), status.supported().newestService()),
                health.label());
    }

    private static String range(int oldest, int newest) {
        return oldest == newest ? String.valueOf(newest) : oldest + "-" + newest;
    }

    private static List<String> align(List<List<String>> rows) {
        int[] widths = new int[HEADINGS.size()];
        for (List<String> row : rows) {
            for (int column = 0; column < row.size(); column++) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        }
        return rows.stream().map(row -> line(row, widths)).toList();
    }

    private static String line(List<String> row, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int column = 0; column < row.size(); column++) {
            line.append(row.get(column));
            line.append(" ".repeat(widths[column] - row.get(column).length() + 2));
        }
        return line.toString().stripTrailing();
    }
}
