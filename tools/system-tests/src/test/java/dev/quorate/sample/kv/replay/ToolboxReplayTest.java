package dev.quorate.sample.kv.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.JournalReplay;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.objects.tools.Access;
import dev.quorate.objects.tools.Lease;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.ToolboxRules;
import dev.quorate.objects.tools.WorkQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replays the Toolbox beside a {@link Bank}, and compares every stored entry with the cluster's last backup. */
@Tag("long")
class ToolboxReplayTest {
    private static final Duration LEASE = Duration.ofMinutes(10);

    private static ObjectService service() {
        return Toolbox.service(ToolboxRules.forNewCluster().openToAll().reserve("own/", new ClientId(0)))
                .and(Bank.class, agreed -> new Bank.Books(agreed, false))
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(30))
                        .bytesPerClient(1L << 30)
                        .readableBy(client -> true));
    }

    @Test
    void theReplayReachesTheClustersStateAlthoughLeasesExpire(@TempDir Path directory) throws Exception {
        Path unused = directory.resolve("unused");
        Path held = directory.resolve("held");
        Path last = directory.resolve("last");
        Path export = directory.resolve("export");
        String summary;
        try (TestCluster cluster = TestCluster.of(ToolboxReplayTest::service)
                .replicas(1)
                .clientNames("shop", "worker")
                .versions(Versions.newest(0))
                .open()) {
            Production production = new Production(cluster.folder(), cluster.client(0));
            production.bank().reward("ann", LEASE);
            production.backUp(unused);
            abandonLeases(cluster);
            production.backUp(held);
            takeOver(cluster);
            cluster.await("the bonus", () -> production.bank().summary().endsWith("timers: 0"));
            summary = production.bank().summary();
            production.export(export);
            production.backUp(last);
        }

        for (Path backup : List.of(unused, held)) {
            ObjectService expected = service();
            ObjectService replayed = service();
            try (LocalClient original = LocalClient.open(last, expected);
                    LocalClient client = LocalClient.open(backup, replayed);
                    JournalReplay replay = client.replay(export)) {
                replay.runToEnd();

                assertThat(entries(replayed)).isNotEmpty().containsExactlyElementsOf(entries(expected));
                assertThat(ObjectClient.of(Bank.class, client).summary()).isEqualTo(summary);
                assertThat(Toolbox.of(client, "test").usage())
                        .isEqualTo(Toolbox.of(original, "test").usage());
            }
        }

        try (LocalClient client = LocalClient.open(held, service());
                JournalReplay replay = client.replay(export)) {
            Toolbox tools = Toolbox.of(client, "test");
            assertThat(tools.queue("jobs", String.class).size()).isZero();
            replay.step();
            // Listing the holders is a write, because it ends expired leases.
            assertThat(tools.lock("archive").holders()).containsExactly("worker");
            assertThatThrownBy(replay::step).hasMessageContaining("the test has changed the state");
        }
    }

    private static void abandonLeases(TestCluster cluster) throws InterruptedException {
        try (BftClient client = cluster.connect(1)) {
            Toolbox tools = Toolbox.of(client, "worker");
            WorkQueue<String> jobs = tools.queue("jobs", String.class);
            jobs.put("bill");
            assertThat(jobs.take(LEASE).value()).isEqualTo("bill");
            assertThat(tools.lock("archive").acquire(LEASE).renew()).isTrue();
            assertThat(tools.group("workers").acquire(LEASE).isHeld()).isTrue();
            assertThatThrownBy(() -> tools.counters().add("own/invoices", 1)).hasMessageContaining("permission");
        }
    }

    private static void takeOver(TestCluster cluster) throws InterruptedException {
        Toolbox tools = Toolbox.of(cluster.client(0), "shop");
        assertThat(tools.lock("archive").tryAcquire(LEASE, Duration.ZERO)).isEmpty();
        cluster.advance(LEASE.multipliedBy(2));
        Lease lock = tools.lock("archive").tryAcquire(LEASE, Duration.ZERO).orElseThrow();
        tools.queue("jobs", String.class)
                .poll(LEASE, Duration.ZERO)
                .orElseThrow()
                .done();
        assertThat(tools.group("workers").holders()).isEmpty();
        assertThat(tools.meet("start", 1, LEASE)).isTrue();
        tools.map("own/tokens", Long.class).put("archive", lock.fencing());
        tools.map("own/tokens", Long.class).ownership().restrict(Access.ownerOnly());
        tools.counters().add("own/invoices", 1);
    }

    private static Iterable<StateMap.Entry> entries(ObjectService service) {
        return service.serviceMap().view().withPrefix(Bytes.wrap(new byte[] {ObjectFormat.ENTRY}));
    }
}
