package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.files.KeyFiles;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.testing.Programs;
import dev.quorate.testing.SoftHsm;
import dev.quorate.testing.SshAgent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the blocks of docs/operate/external-keys.md in a shell, while a client writes. */
@Tag("long")
class ExternalKeysGuideTest {
    private static final Pattern AGENT_PID = Pattern.compile("SSH_AGENT_PID[= ](\\d+)");

    /** The shell's arguments are the command that starts kv. Without a terminal, pkcs11-tool cannot ask for the PIN. */
    private static final String FUNCTIONS = """
            program=("$@")
            kv() { "${program[@]}" "$@"; }
            pkcs11-tool() { command pkcs11-tool "$@" --pin "$PIN"; }
            """;

    @TempDir
    private Path home;

    private final GuideTerminal terminal = new GuideTerminal();
    private final Map<String, String> environment = new HashMap<>();
    private final List<ProcessHandle> agents = new ArrayList<>();
    private LocalCluster cluster;
    private ClusterFolder folder;
    private String agentBlock;
    private String rotationBlock;
    private String tokenBlock;

    @BeforeEach
    void prepare() throws IOException {
        cluster = LocalCluster.create("kv-external-", Protocol.PBFT, 4, 2, ReplicaProcess.QUICK_START);
        folder = cluster.folder().files();
        folder.addAdministrators(1, 1);
        terminal.define("DIR", folder.path());

        List<String> blocks = GuideTerminal.blocks("external-keys.md", "sh");
        assertThat(blocks).hasSize(3);
        agentBlock = blocks.get(0);
        rotationBlock = blocks.get(1).replace("DIR", "'" + folder.path() + "'");
        tokenBlock = blocks.get(2);
    }

    @AfterEach
    void stop() {
        agents.forEach(ProcessHandle::destroyForcibly);
        cluster.close();
    }

    @Test
    void aKeyMovesIntoAnAgentAndBackButNotByAccident() throws Exception {
        Programs.find("ssh-agent", "openssh-client");
        environment.putAll(SshAgent.answerPrompts(home, "a passphrase"));
        try (Writers writers = start()) {
            shell(agentBlock + rotationBlock);
            awaitKey(/* isExternal= */ true, writers);

            assertRefused("kv keys rotate DIR replica-1", "names an external key");
            assertRefused("kv keys rotate DIR all", "names an external key");
            try (SshAgent dying = SshAgent.start(home.resolve("dying"))) {
                terminal.type(0, "kv keys new DIR/replica-2.key.next --external " + dying.newKey("replica-2"));
            }
            assertRefused("kv keys rotate DIR replica-2", "no agent listens");

            moveAdministrator();

            shell(rotationBlock.replaceAll(" --external .*", ""));
            agents.forEach(ProcessHandle::destroyForcibly);
            awaitKey(/* isExternal= */ false, writers);
            writers.stopAndCheck();
        }
    }

    @Test
    void aKeyMovesIntoAToken() throws Exception {
        SoftHsm token = SoftHsm.create(home);
        environment.putAll(token.environment());
        environment.putAll(Map.of("MODULE", token.module().toString(), "PIN", SoftHsm.PIN));
        try (Writers writers = start()) {
            assertThat(shell(tokenBlock + rotationBlock)).contains("never extractable");
            awaitKey(/* isExternal= */ true, writers);
            writers.stopAndCheck();
        }
    }

    private void moveAdministrator() throws IOException {
        try (SshAgent agent = SshAgent.start(home.resolve("admin"))) {
            String key = terminal.type(0, "kv keys new DIR/admin-9.key --external " + agent.newKey("admin"));
            terminal.type(0, "kv admins DIR --key " + key.strip());
            assertRefused("kv admins DIR --threshold 1", "nothing has been changed");
            terminal.type(0, "kv admins DIR --admins 1");
        }
    }

    private Writers start() throws IOException {
        cluster.start();
        terminal.type(0, "kv status DIR --healthy");
        return Writers.start(cluster.folder(), folder.config(), 1, "writer");
    }

    private void awaitKey(boolean isExternal, Writers writers) throws InterruptedException {
        eventually()
                .until(() -> ExternalKey.in(KeyFiles.read(folder.replicaKey(1))).isPresent() == isExternal);
        writers.awaitMore(2);
        terminal.type(0, "kv status DIR --healthy");
    }

    private void assertRefused(String command, String reason) throws IOException {
        long epoch = folder.config().epoch().number();
        Cli.Ended ended = Cli.run(terminal.arguments(command));
        assertThat(ended.exitCode()).as("%s: %s", command, ended).isNotZero();
        assertThat(ended.err()).contains(reason).hasLineCount(1);
        assertThat(folder.config().epoch().number()).isEqualTo(epoch);
    }

    private String shell(String script) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder("bash", "-euc", FUNCTIONS + script, "bash")
                .directory(home.toFile())
                .redirectErrorStream(true);
        command.command().addAll(Cli.java(System.getProperty("java.class.path")));
        command.environment().remove("SSH_AUTH_SOCK"); // The developer's own agent stays untouched.
        command.environment().putAll(environment);
        Process shell = command.start();
        shell.getOutputStream().close();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        AGENT_PID
                .matcher(output)
                .results()
                .forEach(pid -> ProcessHandle.of(Long.parseLong(pid.group(1))).ifPresent(agents::add));
        assertThat(shell.waitFor()).as("%s%s", script, output).isZero();
        return output;
    }
}
