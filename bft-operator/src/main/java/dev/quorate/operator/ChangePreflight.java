package dev.quorate.operator;

import dev.quorate.core.BftClient;
import dev.quorate.core.ChangeText;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SignedChange;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    /** A replica that does not answer counts as faulty already. For one that works there is a safer way. */
    void requireTolerance(Map<ReplicaId, ReplicaStatus> answers, boolean isForced) {
        if (next.f() == 0 && inForce.f() > 0) {
            throw CliException.mistake("nothing has been changed: " + next.n()
                    + " replicas tolerate no fault at all; replace replicas, or add others first");
        }
        boolean oneWorks = leaving().anyMatch(replica -> answers.containsKey(replica.id()));
        if (oneWorks && !isForced && next.f() > 0 && toleratesFewerMeanwhile()) {
            throw CliException.mistake(
                    "nothing has been changed: one more fault meanwhile could stop the cluster for good;"
                            + " add the new replica first, and then remove one at a time. If the old one is faulty already,"
                            + " use --force");
        }
    }

    /** Requires that the folder can send and sign the next change, too: a key that is not there may be a wrong one. */
    void requireNextKeys(ClusterFolder folder, int client) throws IOException {
        if (!has(() -> folder.clientIdentity(next, client))) {
            throw CliException.mistake("nothing has been changed: client " + client
                    + " sends this change, and could not send the next one from here; choose another with --client");
        }
        if (!next.administrators().equals(inForce.administrators())
                && folder.signers(next).size() < SignedChange.needed(next)) {
            throw CliException.mistake("nothing has been changed: if the new administrators' keys that are not here are"
                    + " wrong, nobody can change the cluster any more; check them, and use --force");
        }
    }

    /** Whether the quorum that ends the epoch might consist only of replicas that leave or are faulty. See docs/epochs.md. */
    private boolean toleratesFewerMeanwhile() {
        return leaving().count() + Math.min(inForce.f(), next.f())
                >= inForce.protocol().quorum(inForce.n());
    }

    /** The numbers of the replicas that a typing error would stop: they move, or get a key that is not in this folder. */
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
     * Waits until a quorum of the next configuration works and has the state. With fewer, no other change could undo this one.
     *
     * @param atRisk these do not count
     */
    void awaitQuorum(BftClient client, Map<ReplicaId, ReplicaStatus> answers, List<Integer> atRisk, Waiting waiting)
            throws InterruptedException {
        long ready = ready(answers, atRisk);
        while (ready < quorum()) {
            String lacking = "of these %d replicas %d have to work, and now %d do".formatted(next.n(), quorum(), ready)
                    + (atRisk.isEmpty() ? "" : ", apart from " + atRisk + ", which a wrong key or address would stop");
            boolean mayComeRight = staying().count() - atRisk.size() >= quorum();
            if (!mayComeRight || !waiting.pause(lacking)) {
                throw CliException.failure("nothing has been changed: " + lacking
                        + (mayComeRight ? "; start the others first" : "; change fewer at once")
                        + (atRisk.isEmpty() ? "" : ", or use --force"));
            }
            ready = ready(StatusProbe.ask(client, ChangeOptions.ANSWERS), atRisk);
        }
    }

    private long ready(Map<ReplicaId, ReplicaStatus> answers, List<Integer> atRisk) {
        return staying()
                .filter(replica -> !atRisk.contains(replica.number()))
                .map(replica -> answers.get(replica.id()))
                .filter(status -> status != null
                        && status.rejoining().isEmpty()
                        && status.executed().compareTo(inForce.epoch().begin()) >= 0)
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
