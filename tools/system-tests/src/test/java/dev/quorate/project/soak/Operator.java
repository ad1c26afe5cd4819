package dev.quorate.project.soak;

import dev.quorate.core.BftClient;
import dev.quorate.core.Protocol;
import dev.quorate.junit.ports.Ports;
import dev.quorate.objects.ObjectClient;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.testing.Patience;
import dev.quorate.testing.SshAgent;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Types the manual's commands. */
final class Operator {
    /** What an operator does in one round. */
    enum Task {
        BACKUP,
        EXPORT,
        ROTATE_REPLICA_KEY,
        ROTATE_CLIENT_KEY,
        SET_LIMITS,
        TOGGLE_FAST_READS,
        ADMIT_AND_REVOKE_CLIENT,
        REPLACE_REPLICA,
        SWITCH_PROTOCOL_AND_BACK,
        ROLLING_RESTART;

        /** Whether it starts or stops processes, so that a fault must leave that to it. */
        boolean managesProcesses() {
            return compareTo(REPLACE_REPLICA) >= 0;
        }
    }

    record Ended(int exitCode, String output) {}

    private static final long MILLIS_BEFORE_A_RERUN = 3000;
    private static final Pattern PUBLIC_KEY = Pattern.compile("\\p{XDigit}{64}");
    private static final Pattern IDENTITY = Pattern.compile("(?m)^\\p{XDigit}+$");

    private final Deployment cluster;
    private final Observations observations;
    private final Findings findings;
    private final Path admin;
    private final List<Path> backups = new CopyOnWriteArrayList<>();
    private int nextClient = Deployment.CLIENTS;
    private int externalKeys;

    Operator(Deployment cluster, Observations observations, Findings findings) {
        this.cluster = cluster;
        this.observations = observations;
        this.findings = findings;
        this.admin = cluster.admin();
    }

    void perform(Task task, Random random) throws Exception {
        List<Integer> replicas = List.copyOf(cluster.replicas().keySet());
        int young = replicas.get(1 + random.nextInt(replicas.size() - 1));
        switch (task) {
            case BACKUP -> backUp();
            case EXPORT -> export();
            case ROTATE_REPLICA_KEY -> rotateKey("replica-" + replicas.get(random.nextInt(replicas.size())));
            case ROTATE_CLIENT_KEY -> rotateKey("client-" + (1 + random.nextInt(Deployment.CLIENTS - 1)));
            case SET_LIMITS -> setLimits(random);
            case TOGGLE_FAST_READS -> {
                run("fast-reads", admin, "off");
                run("fast-reads", admin, "on");
            }
            case ADMIT_AND_REVOKE_CLIENT -> admitAndRevoke(nextClient++);
            case REPLACE_REPLICA -> {
                addReplica();
                removeReplica(young);
            }
            case SWITCH_PROTOCOL_AND_BACK -> switchProtocolAndBack(young);
            case ROLLING_RESTART -> restartInTurn(replicas.subList(1, replicas.size()));
        }
    }

    /** From the oldest to the newest. */
    List<Path> backups() {
        return backups;
    }

    void backUp() throws InterruptedException {
        Path file = cluster.home(backups.size() + ".backup");
        run("backup", admin, file);
        run("verify-backup", file, "--cluster", admin);
        backups.add(file);
    }

    /** Continues the export of the journal, and returns its file. */
    Path export() throws InterruptedException {
        Path file = cluster.home("journal.export");
        run("export-journal", admin, file);
        return file;
    }

    void rotateKey(String member) throws IOException, InterruptedException {
        Path file = cluster.home(member).resolve(member + ".key.next");
        SshAgent agent = cluster.agents().get(member);
        String printed;
        if (agent == null) {
            printed = run("keys", "new", file);
        } else {
            synchronized (agent) {
                printed = run("keys", "new", file, "--external", agent.newKey("key-" + externalKeys++));
            }
        }
        run("keys", "rotate", admin, member, "--key", first(PUBLIC_KEY, printed));
    }

    private void setLimits(Random random) throws InterruptedException {
        int interval = 16 << random.nextInt(3);
        run(
                "limits",
                "set",
                admin,
                "checkpointInterval=" + interval,
                "window=" + interval * (2 + random.nextInt(3)),
                "pipelineDepth=" + (2 + random.nextInt(10)),
                "stripeBytes=" + 8000 * random.nextInt(2),
                "wholeReplyBytes=" + random.nextInt(2000));
    }

    private void admitAndRevoke(int number) throws Exception {
        run("clients", "add", admin, number);
        cluster.handOver("client-" + number);
        try (BftClient client = cluster.client(number).connect(number)) {
            String id = "guest-" + number; // Its timer fires after the revocation.
            Bank bank = ObjectClient.of(Bank.class, client);
            observations.attempt(() -> observations.write(id, () -> bank.hold(id, 1, 9, 5000)));
        }
        run("clients", "revoke", admin, number);
    }

    private void addReplica() throws IOException, InterruptedException {
        run("members", "add", admin, Ports.address());
        cluster.startNewReplica(cluster.config().replicas().stream()
                .mapToInt(replica -> replica.number())
                .max()
                .orElseThrow());
        cluster.awaitReady();
    }

    private void removeReplica(int number) throws InterruptedException {
        run("members", "remove", admin, number, "--keep-backup");
        int exitCode = cluster.replicas().get(number).daemon().awaitExit();
        findings.require(exitCode == 0, "a removed replica fails", exitCode);
        cluster.retire(number);
    }

    private void switchProtocolAndBack(int spare) throws IOException, InterruptedException {
        if (cluster.config().protocol() == Protocol.PBFT) {
            switchToMinBft();
            run("protocol", admin, "pbft");
        } else {
            addReplica();
            run("protocol", admin, "pbft");
            switchToMinBft();
            removeReplica(spare);
        }
    }

    private void switchToMinBft() throws InterruptedException {
        List<Object> words = new ArrayList<>(List.of("protocol", admin, "minbft", "--usig", "ed25519"));
        for (Map.Entry<Integer, Member> replica : cluster.replicas().entrySet()) {
            String printed = run("keys", "usig", replica.getValue().home(), replica.getKey(), "--usig", "ed25519");
            words.addAll(List.of("--identity", replica.getKey() + "=" + first(IDENTITY, printed)));
        }
        run(words.toArray());
    }

    private void restartInTurn(List<Integer> numbers) throws IOException, InterruptedException {
        for (int number : numbers) {
            run("may-stop", admin, number, "--timeout", 60);
            cluster.replicas().get(number).stop(findings);
            cluster.replicas().get(number).start();
        }
    }

    private static String first(Pattern pattern, String output) {
        return pattern.matcher(output)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + pattern + " in " + output))
                .group();
    }

    /** Runs a command that has to succeed, and returns its output. As the manual advises, it reruns one that has timed out. */
    String run(Object... words) throws InterruptedException {
        long end = System.nanoTime() + Patience.LIMIT.toNanos();
        while (true) {
            Ended ended = attempt(words);
            if (ended.exitCode() == 0 || ended.output().contains("in force after")) {
                return ended.output();
            }
            Findings.say("    " + List.of(words) + ": " + ended);
            if (ended.exitCode() != 1 || ended.output().contains("internal error") || System.nanoTime() - end > 0) {
                findings.add("the command " + words[0] + " fails", ended);
                return ended.output();
            }
            Thread.sleep(MILLIS_BEFORE_A_RERUN);
        }
    }

    static Ended attempt(Object... words) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        int exitCode = OneLineErrors.in(new CommandLine(new OperatorCommand()))
                .setOut(out)
                .setErr(out)
                .execute(Stream.of(words).map(String::valueOf).toArray(String[]::new));
        return new Ended(exitCode, output.toString().strip());
    }
}
