package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.junit.ports.Ports;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.operator.cli.Text;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Every program that knows its service can run a replica. */
class ReplicaCommandTest {
    @TempDir
    private Path dir;

    private final StringWriter out = new StringWriter();

    @Command(name = "replica")
    static final class Own implements Callable<Integer> {
        @Override
        public Integer call() {
            return 42;
        }
    }

    private static CommandLine empty() {
        return new CommandLine(CommandLine.Model.CommandSpec.create().name("shop"));
    }

    private int run(String... args) {
        return OneLineErrors.in(OperatorCommand.addTo(empty(), Nothing::new))
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(out, true))
                .execute(args);
    }

    private ClusterFolder create(String address) throws IOException {
        return ClusterFolder.create(
                dir, ClusterFolder.Choices.of(Protocol.PBFT), List.of(address), 1, Versions.newest(new Nothing()));
    }

    @Test
    void itServesClientsAndProbes() throws Exception {
        ClusterFolder folder = create(Ports.address());
        String http = Ports.address();
        Thread command = new Thread(() -> run("replica", dir.toString(), "--http", http));
        command.start();
        try (BftClient client = folder.connect(
                folder.config().withLimits(folder.config().limits().with(Limit.CLIENT_TIMEOUT, (int)
                        Patience.LIMIT.toMillis())),
                0)) {
            assertThat(client.invoke(new byte[1]).get()).isEmpty();
            assertThat(client.cluster().versions().level()).isEqualTo(Versions.newestLevel());
            URL ready = URI.create("http://" + http + "/ready").toURL();
            Patience.eventually()
                    .until(() -> ((HttpURLConnection) ready.openConnection(Proxy.NO_PROXY)).getResponseCode() == 200);
        } finally {
            command.interrupt();
            command.join();
        }
    }

    @Test
    void theExitCodeSaysWhetherAnotherStartMayHelp() throws IOException {
        try (ServerSocket taken = Ports.listen()) {
            create("127.0.0.1:" + taken.getLocalPort());

            assertThat(run("replica", dir.toString(), "9")).isEqualTo(2);
            assertThat(run("replica", dir.toString(), "--http", "" + taken.getLocalPort()))
                    .isEqualTo(1);
            assertThat(run("replica")).isEqualTo(2);
            assertThat(run("replica", dir.toString())).isEqualTo(1);
        }
        assertThat(out.toString())
                .hasLineCount(4)
                .containsSubsequence("shop: there is no replica 9", "for HTTP", "shop replica --help", "cannot listen");
    }

    @Test
    void initNamesTheCommand() {
        assertThat(run("init", dir.toString())).isZero();
        assertThat(out.toString()).contains("shop replica " + Text.quote(dir) + " 3");
    }

    @Test
    void aProgramKeepsItsOwnCommand() {
        assertThat(OperatorCommand.execute("shop", Nothing::new, List.of(new Own()), "replica"))
                .isEqualTo(42);
        assertThat(OperatorCommand.addTo(empty().addSubcommand(new Own()), Nothing::new)
                        .execute("replica"))
                .isEqualTo(42);
    }
}
