package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Swtpm;
import dev.quorate.usig.UsigBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Types what the pages on TPMs say, with a folder, a software TPM and a process for each party. */
@Tag("long")
class TpmGuideTest {
    private static final List<String> PARTIES = List.of("alpha", "beta", "gamma");

    @TempDir
    private Path temporary;

    private final GuideTerminal terminal = new GuideTerminal();
    private final List<Process> replicas = new ArrayList<>();
    private final List<Swtpm> tpms = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        terminal.close();
        for (Swtpm tpm : tpms) {
            tpm.close();
        }
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void threePartiesVerifyEachOthersTpmsAndRunACluster() throws Exception {
        terminal.define("ROOTS", Files.createDirectory(temporary.resolve("roots")));
        PARTIES.forEach(this::define);
        for (String command : GuideTerminal.commands("tpm-setup.md", "tpm-maintenance.md")) {
            int parties = command.matches("kv (card|replica|usig (challenge|answer|check)) .*") ? PARTIES.size() : 1;
            for (int party = 0; party < parties; party++) {
                type(asParty(party, command));
            }
        }
        assertThat(temporary.resolve("gamma/usig-2")).doesNotExist();
        assertThat(terminal.type(0, "kv scan alpha")).contains("hello");
    }

    /** Turns alpha's command into a party's own by rotating the names. */
    private static String asParty(int party, String command) {
        return Pattern.compile(String.join("|", PARTIES))
                .matcher(command.replace("10.0.0.1", "10.0.0." + (party + 1)))
                .replaceAll(name -> PARTIES.get((PARTIES.indexOf(name.group()) + party) % PARTIES.size()));
    }

    private void define(String party) {
        terminal.define(party, temporary.resolve(party));
        terminal.define(party + ".card", temporary.resolve(party).resolve(party + ".card"));
        for (String other : PARTIES) {
            String name = party + "-to-" + other;
            terminal.define(name + ".challenge", temporary.resolve(party).resolve(name + ".challenge"));
            terminal.define(name + ".answer", temporary.resolve(other).resolve(name + ".answer"));
        }
    }

    private void type(String command) throws IOException, InterruptedException {
        if (command.startsWith("kv card")) {
            makeCard(command);
        } else if (command.startsWith("kv replica")) {
            replicas.add(terminal.start(command));
        } else if (command.startsWith("kv found") || command.startsWith("kv fingerprint")) {
            assertThat(terminal.type(0, command))
                    .contains("(gamma) is verified", "TPMs wear out")
                    .doesNotContain("NOT verified");
            GuideTerminal.send(temporary.resolve("alpha"), temporary.resolve("beta"));
            GuideTerminal.send(temporary.resolve("alpha"), temporary.resolve("gamma"));
        } else if (command.startsWith("kv usig remove")) {
            answerWhileTheReplicaRuns();
            admitANewcomer();
            spendAndRaiseTheBudget();
            terminal.type(2, command);
            replicas.get(2).toHandle().destroy();
            assertThat(replicas.get(2).waitFor()).isZero();
            terminal.type(0, command);
        } else {
            terminal.type(0, command);
        }
    }

    /** In a process of its own, because the environment names the TPM. */
    private void makeCard(String command) throws IOException, InterruptedException {
        Path maker = temporary.resolve("maker");
        Swtpm tpm = Swtpm.manufacture(temporary.resolve("tpm-" + tpms.size()), maker);
        tpms.add(tpm);
        for (Path certificate : List.of(Swtpm.rootOf(maker), Swtpm.intermediateOf(maker))) {
            Files.write(temporary.resolve("roots").resolve(certificate.getFileName()), Files.readAllBytes(certificate));
        }
        Cli.Ended made = Cli.runProcess(Map.of("QUORATE_TPM", tpm.socket().toString()), terminal.arguments(command));
        assertThat(made.exitCode()).as(made.out()).isZero();
        assertThat(made.out()).contains("usig-evidence:", "the TPM at " + tpm.socket(), "TPMs wear out");
    }

    private void answerWhileTheReplicaRuns() {
        terminal.type(0, "kv usig challenge alpha beta.card --roots ROOTS");
        terminal.type(0, "kv usig answer beta alpha-to-beta.challenge");
        terminal.type(0, "kv usig check alpha alpha-to-beta.answer");
    }

    private void spendAndRaiseTheBudget() {
        setBurst(1, UsigBudget.MIN_BURST);
        long written = IntStream.rangeClosed(0, UsigBudget.MIN_BURST)
                .takeWhile(
                        i -> Cli.run(terminal.arguments("kv put beta key " + i)).exitCode() == 0)
                .count();

        assertThat(written).isLessThan(UsigBudget.MIN_BURST);
        assertThat(terminal.type(0, "kv status beta")).contains("3 of 3 replicas are ready", "budget");
        terminal.type(2, "kv protocol alpha minbft --counter orderly");
        terminal.type(2, "kv protocol alpha minbft --usig-setting burstUis=1");

        setBurst(2, 100);
        terminal.type(0, "kv put beta key again");
    }

    private void setBurst(int epoch, int uis) {
        assertThat(terminal.type(1, "kv protocol alpha minbft --usig-setting burstUis=" + uis))
                .contains("bursts of " + uis);
        terminal.type(0, "kv sign beta alpha/change-" + epoch);
        terminal.type(0, "kv apply alpha alpha/change-" + epoch);
    }

    private void admitANewcomer() throws IOException, InterruptedException {
        define("delta");
        String admit = "kv members add alpha --card delta.card --dry-run";
        makeCard("kv card delta delta 10.0.0.4:17000 --roles replica --protocol minbft --usig tpm");
        assertThat(Cli.run(terminal.arguments(admit)).err()).contains("replica 3 is NOT verified", "--force");

        terminal.type(0, "kv usig challenge alpha delta.card --roots ROOTS");
        terminal.type(0, "kv usig answer delta alpha/alpha-to-delta.challenge");
        terminal.type(0, "kv usig check alpha delta/alpha-to-delta.answer");

        assertThat(terminal.type(0, admit)).contains("replica 3 (delta) is verified");
        terminal.type(2, "kv members add alpha 10.0.0.5:17000");
        assertThat(Files.exists(temporary.resolve("alpha/usig-3"))).isFalse();
    }
}
