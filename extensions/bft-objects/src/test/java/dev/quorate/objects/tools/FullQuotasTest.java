package dev.quorate.objects.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.transport.NettyRuntime;
import java.time.Duration;
import java.util.UUID;
import java.util.function.DoublePredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that has filled its quotas is noticed, blocks nobody, and can be given more room. */
class FullQuotasTest {
    private static ObjectService service() {
        return Toolbox.service(ToolboxRules.forNewCluster().openToAll().quota(new Quota(1, 1 << 20, 1)))
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(30))
                        .bytesPerClient(3000)
                        .readableBy(any -> true));
    }

    private static void fill(Toolbox tools) {
        assertThatThrownBy(() ->
                        IntStream.range(0, 100).forEach(i -> tools.counters().add("n", 1)))
                .hasMessageContaining("share of the journal");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void fromLevelFiveOnAFullClientReleasesItsLeaseAndAddsNothingElse(int level) throws Exception {
        LocalClient client = LocalClient.of(
                service(), new CallRules(level, CallRules.newest().limits()));
        Toolbox tools = Toolbox.of(client, "full");
        Lease lease = tools.lock("a").acquire(Duration.ofHours(1));
        fill(tools);
        long end = Journal.read(client, 0).join().end();

        lease.close();
        for (UUID ticket : new UUID[] {new UUID(1, 1), null}) {
            assertThatThrownBy(() -> ObjectClient.of(ToolboxCalls.class, client)
                            .release(ObjectId.of(ObjectId.Kind.SEMAPHORE, "a"), ticket, 1, ToolboxCalls.Fate.RETURNED))
                    .hasMessageContaining("share of the journal");
        }

        assertThat(Journal.read(client, end).join().entries())
                .map(JournalEntry::method)
                .hasSize(level - 4)
                .allMatch(method -> method.endsWith(".release"));
        assertThat(Toolbox.of(client.as(1), "other").lock("a").holders()).hasSize(5 - level);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void gaugesSurviveARestartAndFollowARaise(Protocol protocol) {
        try (TestCluster cluster =
                TestCluster.of(FullQuotasTest::service).protocol(protocol).open()) {
            Toolbox tools = Toolbox.of(cluster.client(1), "full");
            tools.counters().add("n", 1);
            ObjectClient.of(ToolboxCalls.class, new CallKey("k").on(cluster.client(1)))
                    .add("n", 1);
            assertThatThrownBy(() -> tools.counters().add("m", 1)).hasMessageContaining("exceed its quota");
            fill(tools);
            cluster.stopAll();
            cluster.startAll();
            awaitGauge(cluster, Limit.JOURNAL_MIB, used -> used > 0.9);
            awaitGauge(cluster, Limit.TOOLBOX_QUOTA_PERCENT, used -> used == 1);
            awaitGauge(cluster, Limit.KEYED_CALL_MIB, used -> used > 0);

            cluster.change(change -> change.limit(Limit.JOURNAL_MIB, 1).limit(Limit.TOOLBOX_QUOTA_PERCENT, 400));

            awaitGauge(cluster, Limit.TOOLBOX_QUOTA_PERCENT, used -> used == 0.25);
            awaitGauge(cluster, Limit.JOURNAL_MIB, used -> used < 0.01);
            assertThat(tools.counters().add("m", 1)).isOne();
        }
    }

    private static void awaitGauge(TestCluster cluster, Limit limit, DoublePredicate condition) {
        cluster.await(
                limit.configName(),
                () -> condition.test(
                        NettyRuntime.service(cluster.replica(0)).quotaRatios().get(limit)));
    }
}
