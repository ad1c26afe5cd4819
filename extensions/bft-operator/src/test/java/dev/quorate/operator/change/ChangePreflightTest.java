package dev.quorate.operator.change;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Versions;
import dev.quorate.operator.cli.UsigChoice;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangePreflightTest {
    @TempDir
    private Path temporary;

    @ParameterizedTest(name = "{0}: {2} of {1} leave")
    @CsvSource({"PBFT, 7, 2, false", "MINBFT, 4, 1, false", "MINBFT, 5, 1, false", "MINBFT, 5, 2, true"})
    void itWarnsIfReplicasThatLeaveCountAsFaulty(Protocol protocol, int n, int leaving, boolean warns)
            throws IOException {
        ClusterChange change = changeOf(protocol, n);
        IntStream.range(0, leaving).forEach(id -> change.removeReplica(new ReplicaId(id)));

        assertThat(said(change).contains("counts as faulty")).as(said(change)).isEqualTo(warns);
    }

    @ParameterizedTest(name = "one more than {0}")
    @CsvSource({"4, true", "5, false", "6, false"})
    void itWarnsIfAllOthersAreNeededUntilANewReplicaRuns(int n, boolean warns) throws IOException {
        ClusterChange change = changeOf(Protocol.PBFT, n)
                .addReplica("127.0.0.1", n + 1, ClusterFolder.newKey(temporary.resolve("new.key")));

        assertThat(said(change).contains("if any other one fails"))
                .as(said(change))
                .isEqualTo(warns);
    }

    @ParameterizedTest
    @CsvSource({"READY, 3", "ABSTAINING, 3", "REPAIRING, 0"})
    void replicasThatAbstainDoNotBlockAChange(ReplicaHealth health, int counted) throws IOException {
        ClusterChange change = changeOf(Protocol.MINBFT, 3).fastReads(false);
        ChangePreflight preflight = new ChangePreflight(change.inForce(), change.next());

        assertThat(preflight.ready(change.inForce(), replica -> health, List.of()))
                .isEqualTo(counted);
    }

    /** Whoever makes a change could otherwise wipe lines off the screen of those who sign it. */
    @Test
    void textOfAChangeDoesNotActOnATerminal() throws IOException {
        ClusterConfig inForce = changeOf(Protocol.MINBFT, 3).inForce();
        ClusterChange change = ClusterChange.of(inForce).toMinBft("ed25519", Map.of("counter", "\u001b[2J"));
        inForce.replicas()
                .forEach(replica -> change.usig(
                        replica.number(), inForce.usig().orElseThrow().identity(replica.id())));

        assertThat(said(change)).contains("counter=\\x1b[2J");
    }

    private ClusterChange changeOf(Protocol protocol, int n) throws IOException {
        List<String> addresses = IntStream.rangeClosed(1, n)
                .mapToObj(port -> "127.0.0.1:" + port)
                .toList();
        return ClusterChange.of(ClusterFolder.create(
                        temporary.resolve("cluster"), UsigChoice.forDemo(protocol), addresses, 1, Versions.newest(0))
                .config());
    }

    private static String said(ClusterChange change) {
        StringWriter out = new StringWriter();
        new ChangePreflight(change.inForce(), change.next()).say(new PrintWriter(out, true));
        return out.toString();
    }
}
