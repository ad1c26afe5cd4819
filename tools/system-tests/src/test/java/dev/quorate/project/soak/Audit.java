package dev.quorate.project.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.objects.JournalReplay;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Judges a soak from what it has left behind. The truth is the journal's export, replayed onto the first backup. */
final class Audit {
    private static final Pattern ERROR = Pattern.compile("\\bERROR\\b|^\tat ");

    /** What replicas are right to report after the soak's faults. */
    private static final Pattern EXPECTED = Pattern.compile("found its state damaged: the map at \\S+ is missing");

    private final Deployment cluster;
    private final Operator operator;
    private final Observations observations;
    private final Findings findings;

    Audit(Deployment cluster, Operator operator, Observations observations, Findings findings) {
        this.cluster = cluster;
        this.operator = operator;
        this.observations = observations;
        this.findings = findings;
    }

    /** Stops the cluster, whose load must have ended in the given state. */
    void checkHistory(Bank.Summary last) throws Exception {
        Instant until = Instant.now().minusSeconds(1); // The replicas' agreed time may lag.
        Path export = operator.export();
        operator.run("check-journal", cluster.admin().resolve("cluster.yaml"), export, "--until", until);
        operator.run("status", cluster.admin(), "--healthy", "--timeout", 60);
        for (Member member : cluster.members()) {
            member.stop(findings);
        }
        for (Map.Entry<Integer, Member> replica : cluster.replicas().entrySet()) {
            operator.run("verify", replica.getValue().home(), replica.getKey());
        }
        ClusterHistory history = ClusterHistory.of(
                        cluster.replicas().get(Deployment.VETERAN).folder())
                .reportingTo(doubt -> assertThat(doubt).contains("may be forged"));
        for (Receipt receipt : observations.receipts()) {
            receipt.check(history);
        }
        List<Path> backups = operator.backups();
        observations.compareWith(replay(backups.get(0), export, last));
        replay(backups.get(backups.size() - 1), export, last);
    }

    /** Returns the lines that the replay has written. */
    private Map<Long, String> replay(Path backup, Path export, Bank.Summary expected) throws IOException {
        Map<Long, String> lines = new HashMap<>();
        Books.REPLAYED.set(lines);
        try (LocalClient client = LocalClient.open(backup, Books.service());
                JournalReplay replay = client.replay(export)) {
            replay.runToEnd();
            Bank.Summary replayed = ObjectClient.of(Bank.class, client).summary();
            findings.require(
                    replayed.equals(expected), "the replay differs from production", replayed + ", not " + expected);
        } finally {
            Books.REPLAYED.remove();
        }
        return lines;
    }

    void checkLogs() throws IOException {
        for (Member member : cluster.membersEver()) {
            List<String> log = Files.readAllLines(member.log());
            log.stream()
                    .filter(ERROR.asPredicate().and(EXPECTED.asPredicate().negate()))
                    .findFirst()
                    .ifPresent(line -> findings.add(member + " logs an error", line));
            if (cluster.veterans().contains(member)) {
                Footprints.judge(member.toString(), log, findings);
            }
        }
    }
}
