package dev.quorate.monitor;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.monitor.Dashboard.Action;
import dev.quorate.testing.Browser;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a browser makes of the page. */
@Tag("long")
class DashboardPageTest {
    private static final String KILL = "[aria-label=\"kill replica 3\"]";

    private final List<ReplicaId> killed = new CopyOnWriteArrayList<>();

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
        cluster = new ScriptedCluster(dir.resolve("cluster"));
        dashboard = Dashboard.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                cluster,
                List.of(new Action("kill", killed::add, id -> !killed.contains(id))),
                id -> killed.contains(id) ? List.of("killed") : List.of());
        browser.open("http://127.0.0.1:" + dashboard.address().getPort() + "/", 1280, 900);
        awaitText("#banner", "Healthy\n4 of 4 replicas are ready, and 3 are needed.");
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
