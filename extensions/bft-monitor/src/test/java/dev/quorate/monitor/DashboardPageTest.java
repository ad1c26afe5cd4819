package dev.quorate.monitor;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.junit.ports.Ports;
import dev.quorate.monitor.Dashboard.Action;
import dev.quorate.monitor.Dashboard.Precondition;
import dev.quorate.testing.Browser;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a browser makes of the page. */
@Tag("long")
class DashboardPageTest {
    private static final String KILL = "[aria-label=\"kill replica 3\"]";

    private final List<ReplicaId> killed = new CopyOnWriteArrayList<>();

    private final Map<Integer, String> conditions = new ConcurrentHashMap<>();

    @TempDir
    private Path dir;

    private ScriptedCluster cluster;

    @AutoClose
    private Dashboard dashboard;

    @AutoClose
    private Browser browser;

    @BeforeEach
    void openThePage() throws IOException, InterruptedException {
        browser = new Browser(dir.resolve("browser"));
        serve("cluster", Ports.next());
        browser.open("http://127.0.0.1:" + dashboard.address().getPort() + "/", 1280, 900);
        awaitText("#banner", "Healthy\n4 of 4 replicas work, and 3 are needed.");
    }

    private void serve(String name, int port) throws IOException {
        cluster = new ScriptedCluster(dir.resolve(name));
        Precondition runs = id -> Optional.of("it is down").filter(_ -> killed.contains(id));
        dashboard = Dashboard.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                cluster,
                Stream.of("kill", "start", "pause", "resume", "isolate", "reconnect", "lie", "reform", "corrupt")
                        .map(label -> new Action(label, killed::add, runs))
                        .toList(),
                id -> Stream.ofNullable(killed.contains(id) ? "killed" : conditions.get(id.value()))
                        .toList());
    }

    private void awaitText(String selector, String pattern) {
        eventually().untilAsserted(() -> assertThat(browser.text(selector)).containsPattern(pattern));
    }

    private static String row(int number) {
        return "[data-number=\"" + number + "\"]";
    }

    private String bannerColor() throws InterruptedException {
        return browser.evaluate("getComputedStyle(document.querySelector('#banner')).backgroundColor");
    }

    @Test
    void thePageShowsWhatHappens() throws Exception {
        String healthy = bannerColor();
        assertThat(browser.text(row(0))).contains("primary", "ready");
        assertThat(browser.text(row(1))).doesNotContain("primary");
        assertThat(browser.text("#maps"))
                .contains("500", "1.5 GiB", "1.0 MiB, the whole map 2 times", "found once, repaired; 2.0 KiB salvaged");
        awaitText("#latencies", "(?s)milliseconds.*seconds ago.*A quorum answered in \\d+");

        cluster.set(3, ReplicaHealth.CATCHING_UP);
        awaitText(row(3), "catching up\\s+[\\d,]+ batches behind, \\d+% done, about \\d+ (s|min) left");
        assertThat(browser.text("#banner")).contains("Degraded", "the next fault stops it");
        String degraded = bannerColor();

        cluster.set(0, ReplicaHealth.NO_QUORUM);
        awaitText("#banner", "Unavailable");
        assertThat(List.of(healthy, degraded, bannerColor())).doesNotHaveDuplicates();
        assertThat(browser.text("#events")).contains("replica 0: ready → no quorum", "the cluster is unavailable");

        cluster.enter(ClusterChange.of(cluster.cluster())
                .addReplica("127.0.0.1", 7004, ClusterFolder.newKey(dir.resolve("key")))
                .next());
        awaitText("#events", "epoch 1 has begun: replica 4 at 127.0.0.1:7004 joins;");
        assertThat(browser.text(row(4))).contains("no answer");

        dashboard.close();
        awaitText("#banner", "Unknown");
    }

    /** The page takes each replica's count and the time of its answer, so the test can tell the rate whatever the machine's speed. */
    @Test
    void throughputCountsCalls() throws Exception {
        awaitText("#rates", "(?s)calls per second.*Now [1-9][\\d,]* calls per second");
        String replica = "{number: 0, health: 'ready', calls: r.calls + 640, heardAtMicros: r.heardAtMicros + 2e6}";
        assertThat(browser.evaluate("(r => callsPerSecond(" + replica + "))(last.cluster.replicas[0])"))
                .isEqualTo("320");
    }

    @Test
    void anotherClusterAtTheSameAddressGetsItsOwnFigures() throws Exception {
        cluster.set(3, ReplicaHealth.CATCHING_UP);
        awaitText("#events", "replica 3: ready");
        int port = dashboard.address().getPort();
        dashboard.close();
        serve("second", port);

        awaitText("#events", "another cluster");
        awaitText("#rates", "Now [1-9][\\d,]* calls per second");
        assertThat(browser.text("#events")).doesNotContain("replica 3");
    }

    @Test
    void aTimeoutIsAGapAndNoRoundTrip() throws Exception {
        awaitText("#latencies", "A quorum answered");
        cluster.set(2, ReplicaHealth.NO_ANSWER);
        cluster.set(3, ReplicaHealth.NO_ANSWER);
        awaitText("#latencies", "No quorum answers");
        awaitText("#banner", "Calls are stuck. Replica 2: it does not answer. Replica 3: it does not answer.");

        cluster.set(3, ReplicaHealth.READY);
        awaitText("#latencies", "A quorum answered");
        assertThat(browser.evaluate("document.querySelector('#latencies .curve').getAttribute('d')"))
                .matches("M.*M.*");
        assertThat(browser.evaluate("latencies.some(point => point.value >= 800)"))
                .isEqualTo("false");
    }

    @Test
    void aLiarGetsOneVerdictAndDoesNotCountAsWorking() throws Exception {
        conditions.put(0, "liar: says 7");
        String verdict =
                "Degraded\n3 of 4 replicas work, and 3 are needed. The cluster serves calls, but the next fault stops it. Replica 0 lies.";
        awaitText("#banner", verdict);
        cluster.set(0, ReplicaHealth.REPAIRING);
        awaitText(row(0), "repairing");
        assertThat(browser.text("#banner")).isEqualTo(verdict);

        cluster.set(0, ReplicaHealth.READY);
        conditions.put(1, "paused");
        awaitText("#banner", "Unavailable\n2 of 4 .* Calls are stuck. Replica 0 lies. Replica 1: it does not answer.");
    }

    @Test
    void aKilledReplicaIsKilledAndThenStarting() throws Exception {
        browser.click(KILL);
        awaitText(row(3) + " .tags", "killed");
        assertThat(browser.text(row(3) + " .tags")).isEqualTo("killed");
        browser.click(KILL);
        awaitText("#events", "cannot kill replica 3: it is down");

        cluster.set(3, ReplicaHealth.NO_ANSWER);
        killed.clear();
        awaitText(row(3) + " .tags", "^starting$");
        cluster.set(3, ReplicaHealth.READY);
        awaitText("#events", "(?s)starting → ready.*killed → starting.*ready → killed");
        assertThat(browser.text("#events")).doesNotContain("no answer");
    }

    @Test
    void eventsBetweenTwoUpdatesAllShowOnce() throws Exception {
        IntStream.range(0, 30).forEach(number -> dashboard.report("repair " + number));
        awaitText("#events", "repair 29");
        dashboard.report("the end");
        awaitText("#events", "the end");
        assertThat(browser.text("#events").lines().filter(line -> line.contains("repair")))
                .hasSize(30);
    }

    @ParameterizedTest
    @CsvSource({"1280, 16", "1280, 24", "1280, 32", "360, 16", "360, 32"})
    void noNameOrButtonIsCutOff(int width, int textSize) throws Exception {
        browser.setTextSize(textSize);
        browser.resize(width, 900);

        assertThat(browser.evaluate("getComputedStyle(document.documentElement).fontSize"))
                .isEqualTo(textSize + "px");
        assertThat(browser.cutOff("#replicas td, #replicas button")).isEqualTo("none");
        assertThat(browser.evaluate("document.documentElement.scrollWidth <= " + width))
                .isEqualTo("true");
    }

    @ParameterizedTest
    @ValueSource(ints = {1280, 1000, 360})
    void aMarkHasRoomForItsExplanation(int width) throws Exception {
        browser.resize(width, 900);
        conditions.put(0, "liar: answers 1000000; the client accepts 100");
        awaitText(row(0), "the client accepts");

        assertThat(browser.cutOff("#replicas .state > div")).isEqualTo("none");
    }

    @Test
    void aClickSurvivesUpdatesOfThePage() throws Exception {
        List<Integer> button = browser.middle(KILL);
        browser.mouse("mousePressed", button);
        cluster.set(1, ReplicaHealth.DISPUTED);
        cluster.set(3, ReplicaHealth.CATCHING_UP);
        awaitText(row(3), "about");
        assertThat(browser.middle(KILL)).isEqualTo(button);
        browser.mouse("mouseReleased", button);

        awaitText(row(3), "killed");
        assertThat(killed).containsExactly(new ReplicaId(3));
        assertThat(browser.evaluate("document.activeElement.ariaLabel + ': ' + document.activeElement.ariaDisabled"))
                .isEqualTo("kill replica 3: true");
    }

    @Test
    void thePageFitsAPhone() throws Exception {
        browser.resize(360, 740);
        List<Integer> button = browser.middle(KILL);
        cluster.set(1, ReplicaHealth.DISPUTED);
        cluster.set(2, ReplicaHealth.CATCHING_UP);
        awaitText(row(2), "about");

        assertThat(browser.middle(KILL)).isEqualTo(button);
        assertThat(button.get(0)).isBetween(0, 360);
        assertThat(browser.evaluate("document.documentElement.scrollWidth")).isEqualTo("360");
    }
}
