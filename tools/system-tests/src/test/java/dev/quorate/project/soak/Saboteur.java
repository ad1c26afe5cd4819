package dev.quorate.project.soak;

import dev.quorate.crypto.files.Scratch;
import dev.quorate.testing.SshAgent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/** Breaks one thing for some seconds, and then mends it as an operator would. */
final class Saboteur {
    enum Fault {
        PAUSE_VETERAN,
        PAUSE_GATEWAY,
        HANG_SIGNER,
        PAUSE,
        KILL,
        KILL_TWICE,
        TERMINATE,
        LOSE_MAP,
        LOSE_DISK,
        LOSE_DISK_AND_SEED,
        KILL_GATEWAY,
        KILL_ALL;

        /** These touch no process that a task starts or stops. */
        static final List<Fault> BESIDE_ANY_TASK = List.of(PAUSE_VETERAN, PAUSE_GATEWAY, HANG_SIGNER);

        /** These end the lives of the veterans. */
        static final List<Fault> LAST = List.of(KILL_GATEWAY, KILL_ALL);
    }

    private static final int LEAST_MILLIS = 300;
    private static final int MOST_MILLIS = 8000;

    private final Deployment cluster;
    private final Operator operator;
    private final Findings findings;

    Saboteur(Deployment cluster, Operator operator, Findings findings) {
        this.cluster = cluster;
        this.operator = operator;
        this.findings = findings;
    }

    void inject(Fault fault, Random random) throws IOException, InterruptedException {
        int millis = random.nextInt(LEAST_MILLIS, MOST_MILLIS);
        switch (fault) {
            case PAUSE_VETERAN ->
                cluster.replicas().get(Deployment.VETERAN).daemon().pause(millis);
            case PAUSE_GATEWAY -> cluster.gateway().daemon().pause(millis);
            case HANG_SIGNER -> hang(pick(List.copyOf(cluster.agents().values()), random), millis);
            case KILL_GATEWAY -> killAndStart(List.of(cluster.gateway()));
            case KILL_ALL -> killAndStart(List.copyOf(cluster.replicas().values()));
            default -> strike(fault, victim(random), millis);
        }
    }

    /** Often the primary, but never the veteran. */
    private int victim(Random random) throws InterruptedException {
        int any = pick(
                List.copyOf(
                        cluster.replicas().tailMap(Deployment.VETERAN, false).keySet()),
                random);
        return random.nextBoolean()
                ? any
                : cluster.primary()
                        .filter(primary -> primary != Deployment.VETERAN)
                        .orElse(any);
    }

    private void strike(Fault fault, int number, int millis) throws IOException, InterruptedException {
        Member victim = cluster.replicas().get(number);
        Findings.say("    " + victim + ", for " + millis + " ms");
        if (fault == Fault.PAUSE) {
            victim.daemon().pause(millis);
            return;
        }
        if (fault == Fault.TERMINATE || fault == Fault.LOSE_MAP) {
            victim.stop(findings);
        } else {
            victim.kill();
        }
        Path store = victim.folder().storeDirectory(number);
        switch (fault) {
            case KILL_TWICE -> victim.start();
            case LOSE_MAP -> Scratch.deleteTree(store.resolve("map-rocksdb"));
            case LOSE_DISK, LOSE_DISK_AND_SEED -> {
                Scratch.deleteTree(store);
                Scratch.deleteTree(victim.folder().usigDirectory(number));
            }
            default -> {}
        }
        if (fault == Fault.LOSE_DISK_AND_SEED) {
            seed(victim, number);
        }
        Thread.sleep(millis);
        killAndStart(List.of(victim));
    }

    /** The signers of the last backup may have left or changed their keys. The replica then fetches the whole state. */
    private void seed(Member victim, int number) {
        Path backup = operator.backups().get(operator.backups().size() - 1);
        Operator.Ended ended = Operator.attempt("seed", victim.home(), number, backup);
        findings.require(
                ended.exitCode() == 0 || ended.output().contains("take a new backup"), "seed gives no remedy", ended);
    }

    private static void hang(SshAgent agent, int millis) throws IOException, InterruptedException {
        synchronized (agent) {
            agent.hang();
            Thread.sleep(millis);
            agent.restart();
        }
    }

    private static void killAndStart(List<Member> members) throws IOException {
        members.parallelStream().forEach(Member::kill);
        for (Member member : members) {
            member.start();
        }
    }

    static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
