package dev.quorate.simulator.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.Reduction;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.testing.Browser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a browser makes of a run's diagram. */
@Tag("long")
final class TracePageTest {
    private static final String SHOWN_ARROWS =
            "[...page.model.arrowShown.keys()].filter(i => page.model.arrowShown[i])";

    /** The last write that has ended. */
    private static final String WRITE =
            "page.model.bands.call.findLast(span => span.last >= 0 && page.diagram.spanText(span).startsWith('put'))";

    @TempDir
    private Path dir;

    @AutoClose
    private Browser browser;

    @BeforeEach
    void start() throws IOException {
        browser = new Browser(dir.resolve("browser"));
    }

    private void open(Protocol protocol, int width) throws Exception {
        Path file = dir.resolve("run.html");
        Simulation calm = Simulation.ofRegisters()
                .protocol(protocol)
                .without(Feature.values())
                .reduced(Reduction.NONE.withClients(2).withOperations(10));
        TraceFile.write(calm, 1, file);
        browser.open(file.toUri().toString(), width, 800);
        eventually().until(() -> browser.text("#status").contains("messages"));
    }

    private List<String> shown(String column) throws InterruptedException {
        String texts = SHOWN_ARROWS + ".map(i => page.model.texts[page.model.arrows." + column + "[i]])";
        return List.of(browser.evaluate("[...new Set(" + texts + ")].join('|')").split("\\|", -1));
    }

    private void clickTheWrite() throws InterruptedException {
        String middle =
                "(span => { page.diagram.show(2 * span.from - span.to, 2 * span.to - span.from); const bar = page.diagram.bar(span);"
                        + " return [bar.left + bar.width / 2, page.canvas.getBoundingClientRect().y + bar.y + bar.height / 2].map(Math.round) })";
        browser.click(Stream.of(browser.evaluate(middle + "(" + WRITE + ")").split(",", -1))
                .map(Integer::valueOf)
                .toList());
    }

    @ParameterizedTest
    @CsvSource({"PBFT, PRE_PREPARE, COMMIT", "MINBFT, MIN_PREPARE, MIN_COMMIT"})
    void aClickOnACallShowsOnlyItsMessages(Protocol protocol, String proposal, String commit) throws Exception {
        open(protocol, 1280);
        List<String> all = shown("calls");

        clickTheWrite();

        assertThat(browser.text("#followed")).contains("put");
        assertThat(shown("type")).contains("REQUEST", proposal, commit, "REPLY").doesNotContain("STATUS", "MIN_STATUS");
        String name = browser.evaluate(
                "page.model.steps.filter(s => page.model.stepNames[s.mark] === 'SUBMITTED' && page.model.isShown(s))"
                        + ".map(s => page.model.texts[page.model.marks.text[s.mark]])");
        assertThat(name).matches("request [^,]+");
        assertThat(shown("calls"))
                .allMatch(names -> names.isEmpty() || names.lines().anyMatch(name::equals));
        assertThat(browser.evaluate(
                        "new Set(" + SHOWN_ARROWS + ".map(i => page.model.arrows.seq[i]).filter(s => s >= 0)).size"))
                .isEqualTo("1");

        browser.click("#followed");
        assertThat(shown("calls")).isEqualTo(all);
    }

    @ParameterizedTest
    @CsvSource({"PBFT, COMMIT", "MINBFT, MIN_COMMIT"})
    void aPositionKeepsTheCallsOfItsBatch(Protocol protocol, String commit) throws Exception {
        open(protocol, 1280);
        List<String> all = shown("calls");

        browser.evaluate(
                "(s => page.panel.range(s, s))([...page.model.callsOfMark[" + WRITE + ".mark][0].positions][0])");

        assertThat(shown("type")).contains("REQUEST", commit, "REPLY");
        assertThat(shown("calls")).hasSizeLessThan(all.size());
        assertThat(browser.evaluate("page.model.markShown[" + WRITE + ".mark]")).isEqualTo("1");
    }

    @Test
    void theFocusSurvivesAFilterAndAStep() throws Exception {
        open(Protocol.PBFT, 1280);

        browser.click("#types button");
        assertThat(browser.evaluate("document.activeElement.textContent + document.activeElement.ariaPressed"))
                .matches("REQUEST\\d+false");
        browser.click("#log li:nth-child(3) button");
        assertThat(browser.evaluate("document.activeElement.matches('#log .current')"))
                .isEqualTo("true");
    }

    @ParameterizedTest
    @CsvSource({"1280, 16", "1280, 32", "360, 16", "360, 32"})
    void theDiagramHasRoomAndNoEventIsCutOff(int width, int textSize) throws Exception {
        browser.setTextSize(textSize);
        open(Protocol.PBFT, width);

        assertThat(Integer.valueOf(browser.evaluate("page.diagram.width"))).isGreaterThan(width * 2 / 3);
        assertThat(Integer.valueOf(browser.evaluate("page.diagram.height"))).isGreaterThan(400);
        assertThat(browser.evaluate("document.documentElement.scrollWidth <= " + width))
                .isEqualTo("true");
        assertThat(browser.cutOff("#log button, #log span, #status")).isEqualTo("none");
        assertThat(browser.text("#log time")).matches("[\\d.]+ ms");
    }
}
