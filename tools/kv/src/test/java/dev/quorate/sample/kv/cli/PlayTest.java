package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.testing.Browser;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Presses the buttons of {@code kv play} in a browser. */
@Tag("long")
class PlayTest {
    @TempDir
    private Path profile;

    @AutoClose
    private Browser browser;

    private Process play;

    @AfterEach
    void stop() throws InterruptedException {
        if (play != null) {
            play.destroy();
            play.waitFor();
        }
    }

    private void open(Protocol protocol, int width) throws Exception {
        browser = new Browser(profile);
        play = Cli.start("play", "--protocol", protocol.configName(), "--http", "0");
        String invitation = play.inputReader()
                .lines()
                .filter(line -> line.startsWith("Open "))
                .findFirst()
                .orElseThrow();
        browser.open(invitation.split(" ", -1)[1], width, 900);
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 1400", "MINBFT, 360"})
    void aLiarIsMarkedAndEveryRepairIsShown(Protocol protocol, int width) throws Exception {
        open(protocol, width);

        press("lie replica 2");
        eventually().until(() -> marks(2).contains("liar"));
        assertThat(marks(2)).containsPattern("Answers 1000000; the client accepts \\d+");
        assertThat(browser.text("#events")).containsPattern("it answers 1000000; the client accepts \\d+");
        assertThat(browser.evaluate(
                        "document.querySelector('#events').offsetTop < document.querySelector('#rates').offsetTop"))
                .isEqualTo("true");
        assertThat(isDisabled("lie replica 1")).isTrue();
        assertThat(browser.evaluate("document.querySelectorAll('.tag.liar').length"))
                .isEqualTo("1");
        assertThat(browser.evaluate("document.documentElement.scrollWidth <= " + width))
                .isEqualTo("true");
        press("reform replica 2");
        awaitEvent("replica 2 gives true answers again");

        for (int repairs = 1; repairs <= 3; repairs++) {
            press("corrupt replica 1");
            awaitRepairs(repairs);
        }
        eventually().until(() -> marks(1).contains("They remember that for an hour"));
        assertThat(browser.text("#events")).doesNotContainPattern("replica [03] gives");
    }

    @Test
    void aSecondCorruptionWaitsForTheRepairOfTheFirst() throws Exception {
        open(Protocol.PBFT, 1400);
        press("pause replica 0");
        press("pause replica 3");
        press("corrupt replica 1");
        eventually().until(() -> isDisabled("corrupt replica 2"));

        browser.click(button("corrupt replica 2"));
        String refusal =
                "cannot corrupt replica 2: the cluster tolerates one faulty replica, and replica 1 has not repaired";
        assertThat(browser.text("#events")).contains(refusal);
        browser.evaluate("act('corrupt', document.querySelector('[data-number=\"2\"]'))");
        eventually().until(() -> linesWith(refusal) == 2);

        press("resume replica 0");
        press("resume replica 3");
        awaitRepairs(1);
        eventually().until(() -> browser.text("#banner").contains("4 of 4 replicas work"));
        assertThat(browser.text("#events")).doesNotContainPattern("replica [023] (gives|is accused)");
    }

    @Test
    void aRestartDoesNotClearACorruptReplica() throws Exception {
        open(Protocol.PBFT, 1400);
        press("kill replica 3");
        press("corrupt replica 1");
        eventually().until(() -> marks(1).contains("liar"));
        press("kill replica 1");
        press("start replica 1");
        eventually().until(() -> !isDisabled("pause replica 1"));
        assertThat(isDisabled("corrupt replica 2")).isTrue();

        press("start replica 3");
        awaitEvent("replica 1 gives true answers again");
        eventually().until(() -> browser.text("#banner").contains("4 of 4 replicas work"));
    }

    @Test
    void aLiarBesideAPausedReplicaLeavesCallsStuck() throws Exception {
        open(Protocol.MINBFT, 1400);
        press("pause replica 1");
        press("lie replica 0");
        eventually()
                .until(() -> browser.text("#banner")
                        .contains("Calls are stuck. Replica 0 lies. Replica 1: it does not answer"));

        press("resume replica 1");
        press("reform replica 0");
        awaitEvent("replica 0 gives true answers again");
        press("kill replica 2");
        press("start replica 2");
        eventually().until(() -> browser.text("#banner").contains("3 of 3 replicas work"));
        assertThat(browser.text("#events"))
                .contains("replica 2: ready → killed")
                .doesNotContain("no answer");
    }

    private void awaitEvent(String text) {
        eventually().untilAsserted(() -> assertThat(browser.text("#events")).contains(text));
    }

    private void awaitRepairs(int count) {
        eventually().until(() -> linesWith("replica 1 has detected that its state differs") == count);
    }

    private long linesWith(String text) throws InterruptedException {
        return browser.text("#events")
                .lines()
                .filter(line -> line.contains(text))
                .count();
    }

    private String marks(int replica) throws InterruptedException {
        return browser.text("[data-number=\"" + replica + "\"] .state");
    }

    private static String button(String label) {
        return "[aria-label=\"" + label + "\"]";
    }

    private boolean isDisabled(String label) throws InterruptedException {
        return !browser.evaluate("document.querySelector('" + button(label) + "').ariaDisabled")
                .equals("false");
    }

    private void press(String label) throws InterruptedException {
        eventually().until(() -> !isDisabled(label));
        browser.click(button(label));
    }
}
