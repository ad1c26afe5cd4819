package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.Limit;
import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parties with folders and processes of their own end a halt, a hang and a split, as docs/operate/bad-calls.md says. */
@Tag("long")
class BadCallsStoryTest {
    @TempDir
    private Path directory;

    private final List<Path> parties = new ArrayList<>();
    private final List<Process> replicas = new ArrayList<>();
    private int recoveries;

    @AfterEach
    void stop() throws InterruptedException {
        for (Process replica : replicas) {
            replica.destroyForcibly().waitFor();
        }
        replicas.clear();
    }

    @ParameterizedTest
    @CsvSource({"pbft, 4", "minbft, 3"})
    void eachIsNamedByStatusAndEndedWithoutLosingAWrite(String protocol, int n) throws Exception {
        found(protocol, n);
        start(party -> 0);
        ClusterFolder home = new ClusterFolder(parties.get(0));
        ClusterConfig patient = home.config().withLimits(home.config().limits().with(Limit.CLIENT_TIMEOUT, 240_000));
        try (BftClient client = home.connect(patient, 0)) {
            Notebook.call(client, "a").get();
            CompletableFuture<String> overflow = Notebook.call(client, "overflow");
            recover(
                    party -> 0,
                    "--refuse",
                    "0@"
                            + diagnose(
                                    "has stopped: its service threw java.lang.StackOverflowError in a call of overflow"));
            assertThatThrownBy(overflow::get).hasMessageContaining("refused");

            assertThat(Notebook.call(client, "b").get()).isEqualTo("a b");
            CompletableFuture<String> loop = Notebook.call(client, "loop");
            // In MinBFT, two replicas are a quorum, so only three different ones are stuck.
            recover(party -> n == 4 ? party / 2 : party, "--refuse", "0@" + diagnose("hangs in a call of loop"));
            assertThatThrownBy(loop::get).hasMessageContaining("refused");

            assertThat(Notebook.call(client, "c").get()).isEqualTo("a b c");
            CompletableFuture<String> draw = Notebook.call(client, "draw");
            String position = diagnose("differ from those of its peers, first in a call of draw");
            Patience.eventually()
                    .until(() -> Files.readString(parties.get(0).resolve("log"))
                            .contains("position " + position + ", at the key 0000000000000003"));
            recover(party -> 0, "--accept-changes", position);
            assertThat(draw.get()).startsWith("a b c drawn");

            assertThat(Notebook.call(client, "d").get()).isEqualTo("a b c drawn0 d");
            Notebook.run(0, "status", parties.get(n - 1), "--healthy", "--timeout", "120");
        }
    }

    private void found(String protocol, int n) throws IOException {
        List<Path> cards = new ArrayList<>();
        for (int party = 0; party < n; party++) {
            parties.add(directory.resolve("p" + party));
            Notebook.run(
                    0,
                    "card",
                    parties.get(party),
                    "p" + party,
                    "127.0.0.1:" + Ports.next(),
                    "--protocol",
                    protocol,
                    protocol.equals("minbft") ? List.of("--usig", "ed25519") : List.of());
            cards.add(parties.get(party).resolve("p" + party + ".card"));
        }
        Notebook.run(0, "found", parties.get(0), cards, "--service-version", "1");
        ClusterFolder first = new ClusterFolder(parties.get(0));
        for (Path party : parties) {
            Files.write(party.resolve("cluster.yaml"), Files.readAllBytes(first.configFile()));
            Notebook.run(0, "join", party, "--fingerprint", Fingerprint.of(first.config(), party));
        }
    }

    private void start(IntUnaryOperator flaw) throws IOException {
        for (int party = 0; party < parties.size(); party++) {
            replicas.add(Programs.java(
                            Notebook.class,
                            List.of("-Xmx128m", "-XX:TieredStopAtLevel=1"),
                            parties.get(party).toString(),
                            String.valueOf(flaw.applyAsInt(party)))
                    .redirectErrorStream(true)
                    .redirectOutput(parties.get(party).resolve("log").toFile())
                    .start());
        }
    }

    /** Returns the position that a party's status names. */
    private String diagnose(String words) {
        Pattern line = Pattern.compile(
                Pattern.quote(words) + " by client 0 at position (\\d+)\\. See docs/operate/bad-calls.md");
        return Patience.eventually()
                .until(
                        () -> parties.stream()
                                .map(party -> line.matcher(Notebook.run(-1, "status", party, "--timeout", "1")))
                                .filter(Matcher::find)
                                .map(found -> found.group(1))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Three commands for each party. */
    private void recover(IntUnaryOperator flaw, Object... terms) throws Exception {
        stop();
        Path mail = Files.createDirectory(directory.resolve("mail-" + recoveries));
        List<Path> backups = new ArrayList<>();
        List<Path> decisions = new ArrayList<>();
        for (Path party : parties) {
            backups.add(mail.resolve(party.getFileName() + ".backup"));
            Notebook.run(0, "backup", party, backups.get(backups.size() - 1), "--stores");
        }
        for (Path party : parties) {
            Notebook.run(1, "recover", party, backups, List.of(terms));
            decisions.add(party.resolve("epoch-" + recoveries + "-admin-" + decisions.size() + ".decision"));
        }
        for (Path party : parties) {
            assertThat(Notebook.run(0, "recover", party, backups, decisions)).contains("is carried out");
        }
        recoveries++;
        start(flaw);
    }
}
