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
    private static final String ROW = "[data-number=\"2\"]";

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

        press("lie");
        eventually().until(() -> browser.text(ROW + " .state").contains("liar"));
        assertThat(browser.evaluate("document.querySelectorAll('.tag.liar').length"))
                .isEqualTo("1");
        assertThat(browser.evaluate("document.documentElement.scrollWidth <= " + width))
                .isEqualTo("true");
        press("reform");
        eventually().until(() -> events("replica 2 gives true answers again") == 1);

        // The repair can be quicker than the page's next update.
        eventually().until(() -> {
            browser.click(button("corrupt"));
            return events("replica 2 gives a false answer") > 1;
        });
        eventually().until(() -> !browser.text(ROW + " .state").contains("liar"));
        assertThat(browser.text("#events")).doesNotContain("unavailable").doesNotContainPattern("replica [013] gives");
    }

    private static String button(String name) {
        return "[aria-label=\"" + name + " replica 2\"]";
    }

    private void press(String name) throws InterruptedException {
        String isDisabled = "document.querySelector('" + button(name) + "').ariaDisabled";
        eventually().until(() -> browser.evaluate(isDisabled).equals("false"));
        browser.click(button(name));
    }

    private int events(String text) throws InterruptedException {
        return browser.text("#events").split(text, -1).length - 1;
    }
}
