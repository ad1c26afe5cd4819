package dev.quorate.operator.change;

import dev.quorate.core.BftClient;
import dev.quorate.core.Card.Role;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SignedChange;
import dev.quorate.core.config.ChangeText;
import dev.quorate.crypto.PublicKey;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.Waiting;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** What a change means for a cluster: what its operator has to know, and whether enough replicas will work afterwards. */
record ChangePreflight(ClusterConfig inForce, ClusterConfig next) {
    /** Says what will happen. */
    void say(PrintWriter out) {
        List<String> lines = ChangeText.lines(inForce, next);
        if (lines.isEmpty()) {
            throw CliException.mistake("the cluster has this configuration already; nothing has been changed");
        }
        lines.stream().map(Text::escape).forEach(out::println);
        if (toleratesFewerMeanwhile()) {
            out.println("until the others have the state, a replica that leaves counts as faulty");
        }
        if (staying().count() == quorum() && next.n() > quorum()) {
            out.println("until a new replica runs, clients have to wait if any other one fails");
        }
    }

    /** Peers forget an old key when they restart, and then cannot tell its replica of the change. */
    void warnOfAbsent(PrintWriter out, Map<ReplicaId, ReplicaStatus> answers) {
        staying()
                .filter(replica -> getsKey(replica) && !answers.containsKey(replica.id()))
                .forEach(replica -> out.println("replica " + replica.number() + " does not answer; if it does not come"
                        + " back with its new key, restart it with the new cluster.yaml"));
    }

    void requireTolerance() {
        if (next.f() == 0 && inForce.f() > 0) {
            throw CliException.mistake("nothing has been changed: " + next.n()
                    + " replicas tolerate no fault at all; replace replicas, or add others first");
        }
    }

    /** A replica that does not answer counts as faulty already. For one that works there is a safer way. */
    void requireTolerance(Map<ReplicaId, ReplicaStatus> answers, boolean isForced) {
        requireTolerance();
        boolean oneWorks = leaving().anyMatch(replica -> answers.containsKey(replica.id()));
        if (oneWorks && !isForced && next.f() > 0 && toleratesFewerMeanwhile()) {
            throw CliException.mistake(
                    "nothing has been changed: one more fault meanwhile could stop the cluster permanently;"
                            + " add the new replica first, and then remove one at a time. If the old one is already faulty, use --force");
        }
    }

    /** Requires that the directory can send and sign the next change, too: a key that is not there may be a wrong one. */
    void requireNextKeys(ClusterFolder folder, int client, Set<PublicKey> proven) throws IOException {
        if (!keepsClient(folder, client)) {
            throw CliException.mistake(
                    "nothing has been changed: client " + client
                            + " submits this reconfiguration, and could not submit the next one from here; choose another with --client");
        }
        if (next.administrators().equals(inForce.administrators())) {
            return;
        }
        Set<PublicKey> known = new HashSet<>(proven);
        known.addAll(inForce.administrators().keys());
        for (int number : folder.numbersOfKeys(Role.ADMIN)) {
            known.add(ClusterFolder.publicKey(folder.administratorKey(number), next.signatureScheme()));
        }
        if (next.administrators().keys().stream().filter(known::contains).count() < SignedChange.needed(next)) {
            throw CliException.mistake(
                    "nothing has been changed: cannot check the administrators' keys that are on other machines,"
                            + " and wrong ones would block all later reconfigurations; check them, and use --force");
        }
    }

    /** Whether the directory has the key that the next configuration lists for this client. */
    boolean keepsClient(ClusterFolder folder, int client) throws IOException {
        return has(() -> folder.clientIdentity(next, client));
    }

    /** Whether a replica, a client or an administrator joins whose key is not in this directory. */
    boolean admitsOthers(ClusterFolder folder) throws IOException {
        boolean replica = next.replicas().stream()
                .map(ReplicaInfo::number)
                .anyMatch(number ->
                        inForce.replicaNumbered(number).isEmpty() && !Files.exists(folder.replicaKey(number)));
        boolean client = next.clients().stream()
                .map(admitted -> admitted.id().value())
                .anyMatch(
                        number -> inForce.clientNumbered(number).isEmpty() && !Files.exists(folder.clientKey(number)));
        List<PublicKey> administrators = next.administrators().keys();
        return replica
                || client
                || (!inForce.administrators().keys().containsAll(administrators)
                        && folder.signers(next).size() < administrators.size());
    }

    /** Whether the quorum that ends the epoch might consist only of replicas that leave or are faulty. See docs/internals/epochs.md. */
    private boolean toleratesFewerMeanwhile() {
        return leaving().count() + Math.min(inForce.f(), next.f())
                >= inForce.protocol().quorum(inForce.n());
    }

    /** The numbers of the replicas that a typing error would stop: they move, or get a key that is not in this directory. */
    List<Integer> atRisk(ClusterFolder folder) throws IOException {
        List<Integer> numbers = new ArrayList<>();
        for (ReplicaInfo replica : staying().toList()) {
            boolean moves = !ChangeText.address(replica).equals(ChangeText.address(later(replica)));
            if (moves || (getsKey(replica) && !has(() -> folder.replicaIdentity(next, replica.number())))) {
                numbers.add(replica.number());
            }
        }
        return numbers;
    }

    private interface KeyInFolder {
        Identity load() throws IOException;
    }

    private static boolean has(KeyInFolder key) throws IOException {
        try {
            key.load();
            return true;
        } catch (ConfigException e) {
            return false;
        }
    }

    /**
     * Waits until a quorum of the next configuration is {@linkplain ClusterHealth ready}. With fewer, no other change could undo this one.
     *
     * @param atRisk these do not count
     */
    void awaitQuorum(BftClient client, List<Integer> atRisk, Waiting waiting) throws InterruptedException {
        for (long ready = ready(client, atRisk); ready < quorum(); ready = ready(client, atRisk)) {
            String lacking = "the new configuration needs " + quorum() + " ready replicas, found " + ready
                    + (atRisk.isEmpty() ? "" : " apart from " + atRisk + ", which a wrong key or address would stop");
            boolean mayComeRight = staying().count() - atRisk.size() >= quorum();
            if (!mayComeRight || !waiting.pause(lacking)) {
                throw CliException.failure("nothing has been changed: " + lacking
                        + (mayComeRight ? "; 'status' shows why the others are not ready" : "; change fewer at once")
                        + (atRisk.isEmpty() ? "" : ", or use --force"));
            }
        }
    }

    private long ready(BftClient client, List<Integer> atRisk) throws InterruptedException {
        Map<ReplicaId, ReplicaStatus> answers = StatusProbe.askUntil(client, Duration.ZERO, health -> true);
        ClusterConfig now = client.cluster();
        return ready(now, ClusterHealth.of(now, answers)::health, atRisk);
    }

    /** A replica that abstains counts, because the change may be its remedy: a larger budget, or the removal of a faulty primary. */
    long ready(ClusterConfig now, Function<ReplicaId, ReplicaHealth> health, List<Integer> atRisk) {
        return now.replicas().stream()
                .filter(replica -> health.apply(replica.id()).isServing())
                .filter(replica -> stays(replica) && !atRisk.contains(replica.number()))
                .count();
    }

    private int quorum() {
        return next.protocol().quorum(next.n());
    }

    private Stream<ReplicaInfo> staying() {
        return inForce.replicas().stream().filter(this::stays);
    }

    private Stream<ReplicaInfo> leaving() {
        return inForce.replicas().stream().filter(replica -> !stays(replica));
    }

    private boolean stays(ReplicaInfo replica) {
        return next.replicaNumbered(replica.number()).isPresent();
    }

    private boolean getsKey(ReplicaInfo staying) {
        return !later(staying).key().equals(staying.key());
    }

    private ReplicaInfo later(ReplicaInfo staying) {
        return ClusterFolder.replica(next, staying.number());
    }
}
