package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ChangeOptionsTest {
    @TempDir
    private Path temporary;

    @ParameterizedTest(name = "{0}: {2} of {1} leave")
    @CsvSource({"PBFT, 7, 2, false", "MINBFT, 4, 1, false", "MINBFT, 5, 1, false", "MINBFT, 5, 2, true"})
    void itWarnsIfReplicasThatLeaveCountAsFaulty(Protocol protocol, int n, int leaving, boolean warns)
            throws IOException {
        List<String> addresses = IntStream.rangeClosed(1, n)
                .mapToObj(port -> "127.0.0.1:" + port)
                .toList();
        ClusterConfig inForce = ClusterFolder.create(
                        temporary.resolve("cluster"), ClusterFolder.Choices.of(protocol), addresses, 1)
                .config();
        ClusterChange change = ClusterChange.of(inForce);
        IntStream.range(0, leaving).forEach(id -> change.removeReplica(new ReplicaId(id)));
        StringWriter out = new StringWriter();
        CommandLine command = new CommandLine(new OperatorCommand()).setOut(new PrintWriter(out, true));

        ChangeOptions.say(command.getCommandSpec(), inForce, change.next());

        assertThat(out.toString().contains("counts as faulty"))
                .as(out.toString())
                .isEqualTo(warns);
    }
}
