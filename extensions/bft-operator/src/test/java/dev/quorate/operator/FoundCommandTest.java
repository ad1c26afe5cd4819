package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FoundCommandTest {
    private static final List<String> NAMES = List.of("alpha", "beta", "gamma");

    @TempDir
    private Path temporary;

    private final Terminal terminal = new Terminal();

    private String at(String name) {
        return temporary.resolve(name).toString();
    }

    private void makeCards() {
        for (String name : NAMES) {
            String address = "[fd23::" + NAMES.indexOf(name) + "]:17000";
            assertThat(terminal.expect(0, "card", at(name), name, address, "--protocol", "minbft", "--usig", "ed25519"))
                    .contains("BEGIN-QUORATE-CARD");
        }
    }

    private String found(int exitCode, String folder, String... options) {
        List<String> words = new ArrayList<>(List.of("found", at(folder)));
        NAMES.forEach(name -> words.add(at(name + "/" + name + ".card")));
        words.addAll(List.of(options));
        return terminal.expect(exitCode, words.toArray(String[]::new));
    }

    @Test
    void everyPartyGetsTheSameFingerprintAndFindsItsNumber() throws IOException {
        makeCards();
        String founded = found(0, "alpha");
        String fingerprint = Terminal.fingerprintIn(founded);
        Files.copy(temporary.resolve("alpha/cluster.yaml"), temporary.resolve("beta/cluster.yaml"));

        assertThat(founded)
                .contains("(gamma) at [fd23::2]:17000", "2 of 3 administrators", "3 replicas, of which 1 may crash");
        assertThat(found(0, "repeated")).contains(fingerprint);
        assertThat(terminal.expect(0, "fingerprint", at("beta"))).contains(fingerprint, "(beta)");
        assertThat(terminal.expect(2, "status", at("beta"))).contains("has not joined");
        assertThat(terminal.expect(0, "join", at("beta"), "--fingerprint", fingerprint))
                .contains("replica 1", "client 1", "admin 1");
        assertThat(terminal.expect(0, "verify", at("beta"))).contains("replica 1 was never started");
    }

    @Test
    void aPartyThatWasSentAnotherFileDoesNotJoin() {
        makeCards();
        String fingerprint = Terminal.fingerprintIn(found(0, "alpha"));
        found(0, "beta", "--threshold", "1");

        assertThat(terminal.expect(2, "join", at("beta"), "--fingerprint", fingerprint))
                .contains("not " + fingerprint);
        assertThat(temporary.resolve("beta/replica.key")).exists();
    }

    @Test
    void slipsAreExplainedAndDestroyNothing() {
        makeCards();
        assertThat(terminal.expect(2, "card", at("alpha"), "alpha", "host:1")).contains("not empty");
        assertThat(terminal.expect(2, "card", at("new"), "new")).contains("--roles");
        assertThat(terminal.expect(2, "card", at("new"), "new", "fd23::14:10")).contains("[host]:port");
        assertThat(terminal.expect(2, "card", at("new"), "new", "host:1", "--protocol", "minbft", "--usig", "hmac"))
                .contains("share one secret");
        assertThat(terminal.expect(2, "found", at("new"), at("alpha/replica.key")))
                .contains("not a card");
        assertThat(terminal.expect(2, "found", at("alpha/alpha.card"), at("beta/beta.card")))
                .contains("directory first");
        assertThat(found(2, "new", "--threshold", "4")).contains("threshold");
        assertThat(temporary.resolve("new")).doesNotExist();
        found(0, "alpha");
        assertThat(found(2, "alpha", "--threshold", "1")).contains("already has a cluster.yaml");
        assertThat(terminal.expect(2, "join", at("alpha"), "--fingerprint", "1234"))
                .contains("ten groups");
    }

    @Test
    void aClusterForTryingThingsOutHasTheNewestLevelAndOneClientThatMayBackUp() throws IOException {
        terminal.expect(0, "init", at("new"), "--clients", "2");
        terminal.expect(0, "init", at("old"), "--level", "8");

        ClusterFolder folder = new ClusterFolder(temporary.resolve("new"));
        assertThat(folder.config().versions()).isEqualTo(Versions.newest(0));
        assertThat(folder.config().clients()).extracting(ClientInfo::mayBackUp).containsExactly(true, false);
        assertThat(new ClusterFolder(temporary.resolve("old")).config().versions())
                .isEqualTo(new Versions(8, 0));
    }

    @Test
    void noClusterIsCreatedAtALevelThatIsNotServed() {
        makeCards();

        assertThat(terminal.expect(2, "init", at("new"), "--level", "7")).contains("--level", "8");
        assertThat(found(2, "new", "--level", "7")).contains("--level", "8");
        assertThat(temporary.resolve("new")).doesNotExist();
    }

    /** The assembler appends this to the file that beta gets. */
    private void sendWith(String appended) throws IOException {
        makeCards();
        found(0, "beta");
        Files.writeString(temporary.resolve("beta/cluster.yaml"), appended, StandardOpenOption.APPEND);
    }

    @Test
    void aPartyIsToldOfDataThatTheAssemblerHasChosen() throws IOException {
        sendWith("epoch: {number: 1, begin: 64, state: \"" + "ab".repeat(32) + "\"}\n");

        String shown = terminal.expect(0, "fingerprint", at("beta"));
        String joined = terminal.expect(0, "join", at("beta"), "--fingerprint", Terminal.fingerprintIn(shown));

        assertThat(List.of(shown, joined)).allMatch(text -> text.contains("not a new, empty cluster"));
        assertThat(found(0, "honest")).doesNotContain("not a new");
    }

    @Test
    void aFileCannotWriteToTheTerminalThroughAnError() throws IOException {
        sendWith("\"\\e[2K\\e[GThe fingerprint matches.\\e[8m\": 1\n");

        assertThat(terminal.expect(2, "fingerprint", at("beta")))
                .contains("unknown key '\\x1b[2K")
                .doesNotContain("\033");
    }

    @Test
    void filesThatWereReplacedAfterJoiningAreNotSaidToMatch() throws IOException {
        makeCards();
        Files.writeString(temporary.resolve("beta/service.properties"), "owner=beta");
        String agreed = Terminal.fingerprintIn(found(0, "beta"));
        assertThat(terminal.expect(0, "join", at("beta"), "--fingerprint", agreed))
                .contains("fingerprint matches");
        Files.delete(temporary.resolve("beta/replica-1.new")); // As the first start does.

        Files.writeString(temporary.resolve("beta/service.properties"), "owner=alpha");

        assertThat(terminal.expect(0, "join", at("beta"), "--fingerprint", agreed))
                .contains("have changed since")
                .doesNotContain("matches");
    }

    @Test
    void tooFewCardsNeedForceFromTheCoordinatorAndFromEachParty() {
        makeCards();
        String alpha = at("alpha/alpha.card");
        String beta = at("beta/beta.card");

        assertThat(terminal.expect(2, "found", at("beta"), alpha, beta)).contains("needs 3 replicas", "--force");
        terminal.expect(2, "found", at("beta"), beta);
        String agreed = Terminal.fingerprintIn(terminal.expect(0, "found", at("beta"), alpha, beta, "--force"));

        assertThat(terminal.expect(2, "join", at("beta"), "--fingerprint", agreed))
                .contains("--force");
        assertThat(temporary.resolve("beta/replica.key")).exists();
        terminal.expect(0, "join", at("beta"), "--fingerprint", agreed, "--force");
        terminal.expect(0, "join", at("beta"), "--fingerprint", agreed);
    }

    @Test
    void minBftHasNoDefaultUsig() {
        terminal.expect(0, "init", at("pbft"));

        assertThat(List.of(
                        terminal.expect(2, "card", at("new"), "new", "host:1", "--protocol", "minbft"),
                        terminal.expect(2, "init", at("new"), "--protocol", "minbft", "--counter", "synced"),
                        terminal.expect(2, "keys", "usig", at("pbft"), "0")))
                .allMatch(refusal -> refusal.contains("needs --usig"));
        assertThat(temporary.resolve("new")).doesNotExist();
    }
}
