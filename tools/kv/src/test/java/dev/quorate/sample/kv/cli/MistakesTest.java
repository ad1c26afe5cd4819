package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.junit.ports.Ports;
import dev.quorate.operator.cli.CliException;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A mistake gets one line that tells what to do, and exit code 2. */
class MistakesTest {
    @TempDir
    private Path temporary;

    private Path folder;

    @BeforeEach
    void makeACluster() {
        folder = temporary.resolve("cluster");
        assertThat(Cli.run("init", folder.toString(), "--base-port", "16000").exitCode())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        ""                              | a command is missing
        frobnicate                      | there is no command 'frobnicate'
        put                             | Missing required parameters: 'DIR', 'KEY'
        put DIR a b c                   | Unmatched argument at index 4: 'c'
        get NONE a                      | there is no directory NONE; to create a cluster: kv init NONE
        get DIR a --hex                 | 'a' is not hexadecimal
        get DIR a --client 7            | there is no client 7; this cluster admits 4
        get DIR a --timeout soon        | 'soon' is not a number of seconds from 0 to 3600
        get DIR a --frob                | Unknown option: '--frob'
        get --hex -- DIR --frob         | '--frob' is not hexadecimal
        get @DIR/cluster.yaml a         | there is no directory @
        cas DIR a b                     | specify one of these
        replica DIR 0 --http x          | 'x' is not a port, or an address of this machine and a port
        dash DIR --http 127.0.0.1:70000 | '127.0.0.1:70000' is not a port
        scan DIR --limit 0              | --limit must be at least 1, not 0
        init DIR                        | already exists and is not empty
        init DIR/cluster.yaml           | already exists, and is not a directory
        init NEW --protocol minbft --usig hsm | no USIG provider on the class path has the name 'hsm'; known:
        init NEW --usig hmac            | --usig and --counter require --protocol minbft; pbft needs no USIG
        init NEW --counter log          | --usig and --counter require --protocol minbft; pbft needs no USIG
        init NEW --protocol minbft      | minbft needs --usig
        init NEW --protocol minbft --usig ed25519 --counter loose | --counter is 'loose', but must be one of [log, synced, volatile]
        init NEW --protocol raft        | unknown protocol 'raft'; known: pbft, minbft
        init NEW --signatures rot13     | --signatures: unknown signature scheme 'rot13'; known: ed25519-bc,
        init NEW --replicas 0           | --replicas is 0, but must be from 1 to 100
        init NEW --clients 0            | --clients is 0
        init NEW --base-port 65533      | --base-port is 65533, but must be from 1 to 65532
        replica DIR 4                   | there is no replica 4; this cluster has 0 to 3
        replica DIR x                   | 'x' is not an int
        replica DIR 0 --durability some | unknown durability 'some'; known: sync, async, memory
        verify DIR 4                    | there is no replica 4; this cluster has 0 to 3
        verify NONE 0                   | there is no directory NONE
        bench DIR --durability sync     | --durability requires --local
        bench                           | specify one of these
        bench DIR --local               | mutually exclusive
        bench DIR --clients 5           | has keys for 4 clients, not for 5; to create a cluster with enough: kv init
        bench DIR --protocol pbft       | --protocol requires --local
        bench --local --counter synced  | --counter requires --local --protocol minbft
        bench DIR --counter synced      | --counter requires --local --protocol minbft
        bench --local --protocol minbft --counter loose | --counter is 'loose', but must be one of [log, synced, volatile]
        bench --local --pipeline 65     | --pipeline is 65, but must be from 1 to 64
        bench --local --clients 4,x     | 'x' is not an int
        bench --local --clients 4,0     | --clients is 0, but must be from 1 to 10000
        bench --local --rate 0          | --rate is 0, but must be from 1 to 1000000
        bench --local --rate 9 --pipeline 2 | --pipeline cannot be combined with --rate
        bench --local --rate 1,2 --clients 3,4 | give a list to --clients or to --rate, not to both
        bench --local --clients 3,4 --ramp | --ramp requires a single load
        bench --local --plot a.svg      | --plot draws a curve: give a list of loads
        bench --local --plot NONE/a.svg --rate 1,2 | there is no directory for --plot NONE/a.svg
        bench DIR --state 10            | --state requires --local
        bench --local --state 0         | --state is 0, but must be from 1 to 102400
        bench --local --entry 200       | --entry requires --state
        bench --local --workload b      | each require --state
        bench --local --state 1 --entry 0 | --entry is 0, but must be from 32 to 262144
        bench DIR --recovery            | --heap and --recovery require --local
        bench --local --recovery --replicas 1 | enough replicas to tolerate a fault
        bench --local --state 1 --reply 1 | --state requires a --request of up to 8192 bytes, and no --reply
        bench --local --reply 262145    | --reply is 262145, but must be from 0 to 262144
        workload DIR --clients 9        | --clients is 9, but must be from 1 to 8
        workload DIR --clients 5        | has keys for 4 clients, not for 5; to create a cluster with enough: kv init
        demo --protocol raft            | unknown protocol 'raft'; known: pbft, minbft
        """)
    void aMistakeGetsOneLineAndExitCode2(String line, String explanation) {
        String[] args = line.isEmpty()
                ? new String[0]
                : line.replace("DIR", folder.toString())
                        .replace("NONE", temporary.resolve("none").toString())
                        .replace("NEW", temporary.resolve("new").toString())
                        .split(" ", -1);
        assertMistake(
                Cli.run(args),
                explanation.replace("NONE", temporary.resolve("none").toString()));
        assertThat(temporary.resolve("new")).doesNotExist();
    }

    /** The log took a level that it does not know for DEBUG, and grew by gigabytes. */
    @Test
    void aLevelOfTheLogThatDoesNotExistIsAMistake() {
        assertThat(KvLog.level("debug")).hasValue("DEBUG");
        assertThat(KvLog.level("")).isEmpty();
        assertThat(KvLog.level(null)).isEmpty();
        assertThatThrownBy(() -> KvLog.level("quiet"))
                .isInstanceOf(CliException.class)
                .hasMessageContainingAll("KV_LOG", "'quiet'", "OFF, ERROR, WARN, INFO, DEBUG");
    }

    @Test
    void howMuchTheStoreHoldsIsReadAsEditorsSaveIt() throws IOException {
        Path file = folder.resolve("store.properties");
        Files.writeString(file, "\uFEFFmaxStoreMib = 3\r\n", StandardCharsets.UTF_16LE);
        assertThat(new KvFolder(folder).storeBytes()).isEqualTo(3 << 20);
        Files.writeString(file, "maxStoreMib = many");
        assertThatThrownBy(() -> new KvFolder(folder).storeBytes())
                .isInstanceOf(CliException.class)
                .hasMessageContainingAll("store.properties", "maxStoreMib=N");
    }

    @Test
    void aKeyOrValueThatIsTooLargeIsAMistake() {
        assertMistake(
                Cli.run("put", folder.toString(), "k".repeat(1025), "v"),
                "the key has 1025 bytes, but at most 1024 are allowed");
    }

    @Test
    void aConfigurationThatIsNoYamlIsAMistake() throws IOException {
        Files.writeString(folder.resolve("cluster.yaml"), "format: 1\n}");
        assertMistake(Cli.run("get", folder.toString(), "a"), "is not valid YAML");
        Files.writeString(folder.resolve("cluster.yaml"), "format: 2\n");
        assertMistake(Cli.run("status", folder.toString()), "format has to be 1");
        Files.delete(folder.resolve("cluster.yaml"));
        assertMistake(Cli.run("replica", folder.toString(), "0"), "there is no cluster configuration");
    }

    @Test
    void aConfigurationWithoutRoomForTheStoreIsAMistake() throws IOException {
        String yaml = Files.readString(folder.resolve("cluster.yaml"));
        Files.writeString(
                folder.resolve("cluster.yaml"), yaml.replace("\nlimits:\n", "\nlimits:\n  maxResultBytes: 1000\n"));
        assertMistake(Cli.run("get", folder.toString(), "a"), "needs maxResultBytes to be at least 524288 bytes");
    }

    @Test
    void aKeyThatCannotBeUsedIsAMistake() throws IOException {
        Path key = folder.resolve("client-0.key");
        Files.copy(folder.resolve("client-1.key"), key, StandardCopyOption.REPLACE_EXISTING);
        assertMistake(Cli.run("get", folder.toString(), "a"), "client-0.key does not match the public key");
        Files.writeString(key, "no key");
        assertMistake(Cli.run("get", folder.toString(), "a"), "client-0.key: no PEM block 'PRIVATE KEY'");
        Files.delete(key);
        assertMistake(Cli.run("get", folder.toString(), "a"), "there is no key file");
    }

    @Test
    void aBusyPortIsAMistake() throws Exception {
        try (ServerSocket busy = Ports.listen()) {
            Path other = temporary.resolve("other");
            KvFolder.create(other, dev.quorate.core.Protocol.PBFT, List.of(busy.getLocalPort()), 1);
            Cli.Ended ended = Cli.runProcess("replica", other.toString(), "0");
            assertThat(ended.exitCode()).isEqualTo(2);
            assertThat(ended.out())
                    .contains("kv: replica 0 cannot listen at 127.0.0.1:" + busy.getLocalPort())
                    .doesNotContain("\tat ");
        }
    }

    @Test
    void verboseShowsWhere() {
        Cli.Ended ended = Cli.run("get", temporary.resolve("none").toString(), "a", "--verbose");
        assertThat(ended.exitCode()).isEqualTo(2);
        assertThat(ended.err()).contains("\tat dev.quorate.sample.kv.cli.");
    }

    @Test
    void everyCommandExplainsItself() {
        for (String command :
                List.of("demo", "init", "replica", "status", "put", "get", "delete", "cas", "scan", "size", "bench")) {
            Cli.Ended ended = Cli.run(command, "--help");
            assertThat(ended.exitCode()).isZero();
            assertThat(ended.out()).startsWith("Usage: kv " + command).contains("Exit codes:");
        }
        assertThat(Cli.run("--help").out()).contains("To see it work:");
        assertThat(Cli.run("--version").out()).startsWith("kv ");
    }

    private static void assertMistake(Cli.Ended ended, String explanation) {
        assertThat(ended.err()).startsWith("kv: ").contains(explanation).doesNotContain("\tat ");
        assertThat(ended.err().lines()).hasSize(1);
        assertThat(ended.out()).isEmpty();
        assertThat(ended.exitCode()).isEqualTo(2);
    }
}
