package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterConfig;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.format.KvLimits;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.ExternalTerminal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code kv shell} and the other commands in scripts, on a cluster of one replica. */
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

            # There isn't such a key.
            get nothing
            exit
            put greeting later
            """.getBytes(StandardCharsets.UTF_8));
        shell.getOutputStream().close();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(output)
                .containsSubsequence("greeting\tgood morning\n", "kv: there is no key nothing\n")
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
    void thePromptReadsOnUntilAQuoteCloses() throws Exception {
        assertThat(dialogue("put note \"type\rput k v\rnow\"\rscan\rexit\r"))
                .isEqualTo("note\ttype\\x0aput k v\\x0anow\n");
    }

    @Test
    void anEditOfTheConfigurationIsSeenEvenIfItKeepsTheTimeAndTheLength() throws Exception {
        CommandLine parent = new CommandLine(new KvCommand())
                .setOut(new PrintWriter(new StringWriter()))
                .setErr(new PrintWriter(new StringWriter()));
        Shell shell = new Shell(folder, 0, new ClientKey.Shared(config, cluster.client(0)), parent);
        assertThat(shell.run(new ShellWords(new StringReader("size")), true)).isZero();

        Path file = cluster.folder().configFile();
        FileTime time = Files.getLastModifiedTime(file);
        Files.writeString(file, Files.readString(file).replace("replicas:", "replicaz:"));
        Files.setLastModifiedTime(file, time);

        assertThat(shell.run(new ShellWords(new StringReader("size")), true)).isEqualTo(CliException.MISTAKE);
    }

    @Test
    void quotesKeepWordsTogether() throws Exception {
        assertThat(words(" put  a\\ b 'c \\' \"d \\\"'\" '' x\"y\"z "))
                .containsExactly("put", "a b", "c \\", "d \"'", "", "xyz");
        assertThat(words("  ")).isEmpty();
        assertThatThrownBy(() -> words("put \"a")).isInstanceOf(CliException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"C:\\temp\\new", "^\\d+\\.\\$", "#1", "a\u3000", "@file", "${user.home}", "\uD83D\uDE00"})
    void aValueIsStoredAsItWasTyped(String value) throws Exception {
        assertThat(script("put a %s\r\nput b \"%s\"\nput c '%s'".formatted(value, value, value))
                        .exitCode())
                .isZero();

        for (String key : List.of("a", "b", "c")) {
            assertThat(stored(key)).isEqualTo(value.getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void noLineOfAValueRunsAsACommand() throws Exception {
        String value = "To cancel, type:\\\ndelete order\r\n\n# and call us";

        assertThat(script("put order paid\nput note \"" + value + "\"\n").exitCode())
                .isZero();
        assertThat(stored("note")).asString(StandardCharsets.UTF_8).isEqualTo(value);
        assertThat(stored("order")).isNotNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        frobnicate      | there is no command 'frobnicate'
        - item          | there is no command '-'
        put k two words | Unmatched argument
        put k           | give either a VALUE or --file
        put k it's      | the quote ' is not closed
        put k v\\       | must not end with a backslash
        put k -         | standard input holds the shell's commands
        put k --file -  | standard input holds the shell's commands
        put k "-high"   | put -- before a key or value
        put k -V        | put -- before a key or value
        put --hex 00 x  | is not hexadecimal
        """)
    void aScriptStopsAtItsFirstInvalidLine(String line, String message) throws Exception {
        Cli.Ended ended = script("put a \"1\r\n2\"\r\n\r\n" + line + "\r\ndelete a\r\n");

        assertThat(ended.exitCode()).isEqualTo(CliException.MISTAKE);
        assertThat(ended.err())
                .containsSubsequence(message, "stopped at line 4")
                .hasLineCount(2);
        assertThat(stored("a")).isNotNull();
        assertThat(stored("k")).isNull();
    }

    @Test
    void theLongestCommandFitsButNoLongerLine() throws Exception {
        String value = "00".repeat(KvLimits.MAX_VALUE_BYTES);
        assertThat(words("cas --hex " + "00".repeat(KvLimits.MAX_KEY_BYTES) + " " + value + " --expect " + value))
                .hasSize(6);
        for (String start : List.of("put k ", "put k '\n", "# ")) {
            assertThatThrownBy(() -> words(start + "x".repeat(ShellWords.MAX_COMMAND)))
                    .hasMessageContaining("more than " + ShellWords.MAX_COMMAND + " characters");
        }
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({"UTF-8, 0", "UTF-16, 0", "x-UTF-16LE-BOM, 0", "windows-1252, 2", "UTF-16LE, 2", "UTF-16BE, 2"})
    void aScriptInAnyEncodingIsReadExactlyOrRefused(String encoding, int exitCode) throws Exception {
        Cli.Ended ended = piped("put name Zo\u00eb\n".getBytes(Charset.forName(encoding)), "shell", folder.toString());

        assertThat(ended.exitCode()).as(ended.out()).isEqualTo(exitCode);
        assertThat(ended.out().contains("in UTF-8")).isEqualTo(exitCode != 0);
        assertThat(stored("name")).isEqualTo(exitCode == 0 ? "Zo\u00eb".getBytes(StandardCharsets.UTF_8) : null);
    }

    @Test
    @Tag("long")
    void aValueMayComeThroughAPipe() throws Exception {
        byte[] value = {0, -1, '\r', '\n'};

        assertThat(piped(value, "put", folder.toString(), "k", "-").exitCode()).isZero();
        assertThat(stored("k")).isEqualTo(value);
        assertThat(piped(value, "put", folder.toString(), "named", "--file", "/dev/stdin")
                        .exitCode())
                .isZero();
        assertThat(stored("named")).isEqualTo(value);
    }

    @Test
    void aValueMayComeFromAFile(@TempDir Path dir) throws Exception {
        String file = dir.resolve("value").toString();
        byte[] largest = new byte[KvLimits.MAX_VALUE_BYTES];
        Files.write(Path.of(file), largest);
        assertThat(run("put", "k", "--file", file).exitCode()).isZero();
        assertThat(stored("k")).isEqualTo(largest);
        assertThat(run("put", "6b", "--hex", "--file", file).err()).contains(file + " is not one line of hexadecimal");

        Files.writeString(Path.of(file), "ff00\n");
        assertThat(run("cas", "6c", "--hex", "--expect-absent", "--file", file).exitCode())
                .isZero();
        assertThat(stored("l")).containsExactly(-1, 0);

        Files.write(Path.of(file), new byte[largest.length + 1]);
        assertThat(run("put", "k", "--file", file).err()).contains(file + " is too large");
        assertThat(run("put", "k", "--file", dir.toString()).err()).contains(dir + ": it is a directory");
        assertThat(run("put", "k", "v", "--file", file).exitCode()).isEqualTo(CliException.MISTAKE);
        assertThat(run("put", "k", "--", "-").exitCode()).isZero();
        assertThat(stored("k")).containsExactly('-');
    }

    @Test
    void aScanMayBeLimitedToAPrefix() throws Exception {
        script("put /app 1\nput /app/ 2\nput /app/a 3\nput /app0 4\nput --hex ffff 05");

        assertThat(run("scan", "--prefix", "/app/").out()).isEqualTo("/app/\t2\n/app/a\t3\n");
        assertThat(run("scan", "--hex", "ff", "--prefix").out()).isEqualTo("ffff\t05\n");
        assertThat(run("scan", "--prefix").exitCode()).isEqualTo(CliException.MISTAKE);
        assertThat(run("scan", "--prefix", "a", "b").exitCode()).isEqualTo(CliException.MISTAKE);
        assertThat(run("scan", "--prefix", "a".repeat(9999)).err()).contains("the prefix is too long");
    }

    private static List<String> words(String text) throws IOException {
        return new ShellWords(new StringReader(text)).next();
    }

    private Cli.Ended run(String command, String... arguments) {
        return Cli.run(Stream.concat(Stream.of(command, folder.toString()), Stream.of(arguments))
                .toArray(String[]::new));
    }

    /** Runs a script in this process. */
    private Cli.Ended script(String text) throws IOException {
        StringWriter err = new StringWriter();
        CommandLine parent = new CommandLine(new KvCommand())
                .setOut(new PrintWriter(new StringWriter()))
                .setErr(new PrintWriter(err, true));
        Shell shell = new Shell(folder, 0, new ClientKey.Shared(config, cluster.client(0)), parent);
        return new Cli.Ended(shell.run(new ShellWords(new StringReader(text)), true), "", err.toString());
    }

    private static Cli.Ended piped(byte[] input, String... arguments) throws Exception {
        Process process = Cli.start(arguments);
        try (OutputStream in = process.getOutputStream()) {
            in.write(input);
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Cli.Ended(process.waitFor(), output, "");
    }

    /** Null if the key is absent. */
    private byte[] stored(String key) throws Exception {
        return new KvClient(cluster.client(0))
                .get(Bytes.wrap(key.getBytes(StandardCharsets.UTF_8)))
                .get()
                .map(Bytes::toArray)
                .orElse(null);
    }

    @Test
    @Tag("long")
    void aScriptFromWindowsLosesNoLineAndHidesNoFailure() throws Exception {
        Process shell = Cli.start("shell", folder.toString());
        shell.getOutputStream()
                .write("\uFEFFput marked yes\r\nget marked\r\nfrobnicate\r\n".getBytes(StandardCharsets.UTF_8));
        shell.getOutputStream().close();

        assertThat(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("yes\n");
        assertThat(shell.waitFor()).isEqualTo(2);
    }
}
