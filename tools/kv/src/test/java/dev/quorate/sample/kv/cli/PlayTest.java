package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.testing.Browser;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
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

    @ParameterizedTest
    @CsvSource({"PBFT, 1400", "MINBFT, 360"})
    void aLiarIsMarkedAndACorruptStateRepaired(Protocol protocol, int width) throws Exception {
        browser = new Browser(profile);
        play = Cli.start("play", "--protocol", protocol.configName(), "--http", "0");
        String invitation = play.inputReader()
                .lines()
                .filter(line -> line.startsWith("Open "))
                .findFirst()
                .orElseThrow();
        browser.open(invitation.split(" ", -1)[1], width, 900);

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
        eventually().until(() -> browser.text("#events").contains("replica 2 gives true answers again"));

        // The repair can be quicker than the page's next update.
        eventually().until(() -> {
            browser.click(button("corrupt replica 1"));
            return browser.text("#events").contains("replica 1 gives a false answer");
        });
        eventually().until(() -> !marks(1).contains("liar"));
        assertThat(browser.text("#events")).doesNotContainPattern("replica [03] gives");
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
