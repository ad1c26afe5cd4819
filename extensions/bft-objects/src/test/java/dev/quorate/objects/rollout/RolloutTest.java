package dev.quorate.objects.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.Protocol;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.AtVersion;
import dev.quorate.objects.DecodedCall;
import dev.quorate.objects.Entries;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.Span;
import dev.quorate.objects.Watch;
import dev.quorate.testing.Patience;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link Next} replaces {@link Deployed}. */
class RolloutTest {
    static final Deployed.Terms OLD = new Deployed.Terms("ann", 5, Deployed.Currency.EUR, "r");
    static final Next.Terms SAME = new Next.Terms("ann", 5, Next.Currency.EUR, "r", Optional.empty());
    static final Next.Terms WITH_FEE = new Next.Terms("ann", 5, Next.Currency.EUR, "r", Optional.of(1L));

    @Test
    void theIndexFillsInStepsBetweenCalls() throws Exception {
        ObjectService service = Next.service();
        service.requireSideBySideWith(Deployed.service().description(), 0);
        AtVersion cluster = new AtVersion(0, service);
        LocalClient client = LocalClient.of(cluster);
        Next.Escrows escrows = ObjectClient.of(Next.Escrows.class, client);
        escrows.open(Collections.nCopies(300, SAME));
        assertThatThrownBy(() -> escrows.ofPayee("ann", 0)).hasMessageContaining("raise the service version");

        cluster.raise();
        escrows.open(List.of(WITH_FEE));
        assertThat(escrows.ofPayee("ann", 0)).isEmpty();
        for (int step = 0; step < 10; step++) {
            client.advance(Duration.ofMillis(1));
        }
        assertThat(escrows.ofPayee("ann", 0).orElseThrow()).hasSize(301);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void receiptsWatchesAndProofsServeBothClientsThroughout(Protocol protocol) throws Exception {
        try (TestCluster cluster =
                TestCluster.of(Deployed::service).protocol(protocol).open()) {
            BftClient client = cluster.client(0);
            List<Receipt> receipts = new ArrayList<>();
            Deployed.Escrows old = ObjectClient.of(Deployed.Escrows.class, Receipt.collecting(client, receipts::add));
            Next.Escrows next = ObjectClient.of(Next.Escrows.class, Receipt.collecting(client, receipts::add));
            cluster.upgradeInTurn(Next::service, () -> {
                assertThat(next.deal(old.open(List.of(OLD))).terms()).isEqualTo(SAME);
                assertThat(old.deal(next.open(List.of(SAME))).terms()).isEqualTo(OLD);
                assertThatThrownBy(() -> next.open(List.of(WITH_FEE)))
                        .hasMessageContaining("raise the service version");
            });
            cluster.change(ClusterChange::raiseServiceVersion);

            old.open(List.of(OLD));
            Watch<Long, Deployed.Deal> watch = Entries.ofMap(
                            Deployed.Escrows.class, "deals", Long.class, Deployed.Deal.class)
                    .watch(client, Span.all());
            long id = next.open(List.of(WITH_FEE));
            assertThat(watch.next(Patience.LIMIT).changes())
                    .extracting(Watch.Change::value)
                    .contains(Optional.of(old.deal(id)));
            assertThat(DecodedCall.of(receipts.get(receipts.size() - 1).check(cluster.config()))
                            .result())
                    .asString()
                    .contains("fee=1");
            Entries<Long, Next.Deal> deals = Entries.ofMap(Next.Escrows.class, "deals", Long.class, Next.Deal.class);
            assertThat(deals.check(deals.prove(client, Span.all()).get(), cluster.config())
                            .entries())
                    .extracting(entry -> entry.getValue().terms())
                    .startsWith(SAME)
                    .endsWith(WITH_FEE);
        }
    }
}
