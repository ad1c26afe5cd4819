package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterConfig;
import dev.quorate.junit.TestCluster;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.ExternalTerminal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import picocli.CommandLine;

/** {@code kv shell}, on a cluster of one replica. */
class ShellTest {
    @RegisterExtension
    final TestCluster cluster =
            TestCluster.of(KeyValueStore::new).replicas(1).clients(2).build();

    private Path folder;
    private ClusterConfig config;

    @BeforeEach
    void findFolder() {
        folder = cluster.folder().path();
        config = cluster.config();
    }

    @Test
    @Tag("long")
    void aScriptMayComeThroughAPipe() throws Exception {
        Process shell = Cli.start("shell", folder.toString());
        shell.getOutputStream().write("""
            put greeting "good morning"
            kv scan
            frobnicate

            put greeting 'oh
            get nothing
            exit
            put greeting later
            """.getBytes(StandardCharsets.UTF_8));
        shell.getOutputStream().close();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(output)
                .containsSubsequence(
                        "greeting\tgood morning\n",
                        "kv: there is no command 'frobnicate'",
                        "kv: the quote ' is not closed\n",
                        "kv: there is no key nothing\n")
                .doesNotContain("kv>");
        assertThat(shell.waitFor()).isEqualTo(CliException.NOT_THERE);
        assertThat(Cli.run("scan", folder.toString()).out()).isEqualTo("greeting\tgood morning\n");
    }

    @Test
    void tabCompletesCommandsAndKeysAndAnArrowBringsBackTheLastLine() throws Exception {
        assertThat(dialogue("pu\tgreeting hello\rsca\tgre\t\r\u001bOA\rexit\r"))
                .isEqualTo("greeting\thello\ngreeting\thello\n");
    }

    @Test
    void pastedCommandsRunOneAfterTheOther() throws Exception {
        String pasted = "put greeting 'good\rmorning'\r\rscan\rexit\rscan\r";
        assertThat(dialogue("\u001b[200~" + pasted + "\u001b[201~\r")).matches("greeting\tgood(\n|\\\\.+)morning\n");
    }

    /** Types at a terminal until the shell ends, and returns what the commands print. */
    private String dialogue(String typed) throws Exception {
        StringWriter out = new StringWriter();
        CommandLine parent = new CommandLine(new KvCommand()).setOut(new PrintWriter(out, true));
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        try (KvClient kv = KvClient.connect(config, new KvFolder(folder).files().clientIdentity(config, 1));
                Terminal terminal = new ExternalTerminal(
                        "test",
                        "xterm",
                        new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)),
                        screen,
                        StandardCharsets.UTF_8)) {
            Shell shell = new Shell(folder, 1, new ClientKey.Shared(config, kv.bft()), parent);
            assertThat(ShellCommand.runDialogue(shell, terminal, kv)).isZero();
            assertThat(shell.isOver()).isTrue();
        }
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("kv> ");
        return out.toString();
    }

    @Test
    void quotesKeepWordsTogether() {
        assertThat(ShellWords.split(" put  a\\ b 'c \\' \"d \\\"'\" '' x\"y\"z "))
                .containsExactly("put", "a b", "c \\", "d \"'", "", "xyz");
        assertThat(ShellWords.split("  ")).isEmpty();
        assertThatThrownBy(() -> ShellWords.split("put \"a")).isInstanceOf(CliException.class);
    }

    @Test
    @Tag("long")
    void aScriptFromWindowsLosesNoLineAndHidesNoFailure() throws Exception {
        Process shell = Cli.start("shell", folder.toString());
        shell.getOutputStream()
                .write("\uFEFFput marked yes\r\nfrobnicate\r\nget marked\r\n".getBytes(StandardCharsets.UTF_8));
        shell.getOutputStream().close();

        assertThat(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("yes\n");
        assertThat(shell.waitFor()).isEqualTo(2);
    }
}
