package dev.quorate.objects.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.Limit;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.Entries;
import dev.quorate.objects.EntryProof;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ProvenValues;
import dev.quorate.objects.Span;
import dev.quorate.objects.Watch;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.KeyCodec;
import dev.quorate.objects.guide.Accounts.DeniedException;
import dev.quorate.objects.guide.Accounts.Transfer;
import dev.quorate.testing.Patience;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the guide to objects shows on real replicas: watches, proofs and upgrades. */
class LedgerClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Entries<Long, Second.Booking> BOOKINGS =
            Entries.ofQueue(Accounts.class, "bookings", Second.Booking.class);

    @RegisterExtension
    final TestCluster cluster =
            TestCluster.of(LedgerClusterTest::service).clients(2).build();

    private static ObjectService service() {
        return ObjectService.of(Accounts.class, Ledger::new);
    }

    private void pay(String account, long cents) throws DeniedException {
        ObjectClient.of(Accounts.class, cluster.client(0)).transfer(new Transfer("bank", account, cents));
    }

    @Test
    @Tag("long")
    void aWatcherSeesEachChangeOfItsKeyAcrossAViewChange() throws Exception {
        BlockingQueue<Long> shown = new LinkedBlockingQueue<>();
        FutureTask<Void> following = new FutureTask<>(() -> {
            Audit.follow(cluster.client(1), "ann", shown::add);
            return null;
        });
        Thread watcher = new Thread(following);
        watcher.start();
        assertThat(shown.take()).isZero();

        pay("ann", 5);
        pay("anna", 100);
        cluster.kill(cluster.primary());
        pay("ann", 2);

        assertThat(List.of(shown.take(), shown.take())).containsExactly(5L, 7L);
        watcher.interrupt();
        assertThatThrownBy(following::get).hasCauseInstanceOf(InterruptedException.class);
        assertThatThrownBy(() -> BOOKINGS.watch(cluster.client(1), Span.all()))
                .hasMessageContaining("The WatchRule of Accounts.bookings does not let client 1");
    }

    @Test
    void aProofHoldsNoOtherEntry() throws Exception {
        for (String account : List.of("anna-a", "anna-b", "anna-c")) {
            pay(account, 5);
        }

        assertThat(Audit.evidence(cluster.client(0), "anna-b"))
                .asString(StandardCharsets.ISO_8859_1)
                .contains(stored("anna-b"))
                .doesNotContain(stored("anna-a"), stored("anna-c"), stored("bank"), "bookings");
    }

    private static String stored(String key) {
        return new String(KeyCodec.of(Codecs.of(String.class)).encode(key), StandardCharsets.ISO_8859_1);
    }

    @Test
    void aSavedProofOfVersion2Verifies() throws Exception {
        Path sample = Path.of(LedgerClusterTest.class.getResource("proof-2").toURI());

        assertThat(Audit.verify(
                        Files.readAllBytes(sample.resolve("ann.proof")),
                        ClusterConfig.load(sample.resolve("cluster.yaml")),
                        "ann"))
                .isEqualTo(5);
    }

    @Test
    void aRefusedProofNamesTheRemedy() throws Exception {
        assertThatThrownBy(() ->
                        Accounts.BALANCES.prove(cluster.client(0), Span.all()).join())
                .hasMessageContaining("An empty collection has no proofs: get a receipt for a method");

        try (TestCluster closed = TestCluster.of(LedgerClusterTest::service)
                .replicas(1)
                .limits(Patience.limits().with(Limit.MAX_PAGE_ENTRIES, 0))
                .open()) {
            assertThatThrownBy(() -> Audit.evidence(closed.client(0), "ann"))
                    .hasMessageContaining("limits set DIR maxPageEntries=");
        }
    }

    @Test
    void aProofShowsAValueOrItsAbsence() throws Exception {
        pay("ann", 5);
        byte[] evidence = Audit.evidence(cluster.client(0), "ann");

        assertThat(Audit.verify(evidence, cluster.config(), "ann")).isEqualTo(5);
        assertThat(Audit.verify(Audit.evidence(cluster.client(0), "bob"), cluster.config(), "bob"))
                .isZero();
        assertThatThrownBy(() -> Audit.verify(evidence, cluster.config(), "bob"))
                .hasMessageContaining("does not cover");
        assertThatThrownBy(() -> BOOKINGS.check(EntryProof.decode(evidence), cluster.config()))
                .hasMessageContaining("not of Accounts.bookings");
        assertThatThrownBy(() -> BOOKINGS.prove(cluster.client(1), Span.all()).join())
                .hasMessageContaining("The WatchRule of Accounts.bookings does not let client 1");
        assertThatThrownBy(() -> Entries.ofMap(Accounts.class, "balance", String.class, Long.class)
                        .prove(cluster.client(0), Span.all())
                        .join())
                .hasMessageContaining("no such stored collection");
        for (int i = 0; i < evidence.length; i += i < 30 || i > evidence.length - 60 ? 1 : 17) {
            byte[] changed = evidence.clone();
            changed[i] ^= 1;
            assertThatThrownBy(() -> Audit.verify(changed, cluster.config(), "ann"))
                    .isInstanceOf(InvalidProofException.class);
        }
    }

    @Test
    @Tag("long")
    void aLaterVersionServesWatchesAndProvesWhatBothVersionsWrote() throws Exception {
        pay("ann", 5);
        cluster.upgrade(() -> ObjectService.of(Second.Accounts.class, Second.Ledger::new));
        Watch<Long, Accounts.Booking> earlier = Entries.ofQueue(Accounts.class, "bookings", Accounts.Booking.class)
                .watch(cluster.client(1), Span.all());
        pay("ann", 2);

        ProvenValues<Long, Second.Booking> proven =
                BOOKINGS.check(BOOKINGS.prove(cluster.client(1), Span.all()).get(), cluster.config());
        assertThat(proven.covers(Span.all())).isTrue();
        assertThat(proven.entries())
                .extracting(entry -> entry.getValue().transfer().amount().cents()
                        + entry.getValue().note())
                .containsExactly("5", "2new");
        assertThat(BOOKINGS.watch(cluster.client(1), Span.all(), earlier.position())
                        .next(PATIENCE)
                        .changes())
                .extracting(Watch.Change::key)
                .containsExactly(1L);
        assertThatThrownBy(() -> earlier.next(PATIENCE)).hasMessageContaining("Transfer.cents: it was Money");
    }

    @Test
    @Tag("long")
    void anIncompatibleVersionDoesNotStartAndHarmsNothing() throws Exception {
        pay("ann", 5);
        cluster.stopAll();
        cluster.allowHalts();

        cluster.start(0, ObjectService.of(Second.Accounts.class, Second.Forgetful::new));
        assertThat(cluster.awaitHalt(0))
                .hasMessageContaining("Accounts.bookings: this version has no such stored collection");
        cluster.stop(0);
        cluster.startAll();
        assertThat(ObjectClient.of(Accounts.class, cluster.client(0)).bookings(0))
                .hasSize(1);
    }
}
