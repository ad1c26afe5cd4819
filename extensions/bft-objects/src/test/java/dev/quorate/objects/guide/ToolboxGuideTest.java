package dev.quorate.objects.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.Span;
import dev.quorate.objects.tools.Access;
import dev.quorate.objects.tools.Lease;
import dev.quorate.objects.tools.MapWatch;
import dev.quorate.objects.tools.Permission;
import dev.quorate.objects.tools.Quota;
import dev.quorate.objects.tools.SharedMap;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.ToolboxRules;
import dev.quorate.objects.tools.WorkItem;
import dev.quorate.objects.tools.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The examples of docs/build/toolbox.md and docs/build/toolbox-rules.md. */
class ToolboxGuideTest {
    private final LocalClient cluster = LocalClient.of(service());
    private final List<String> archive = new ArrayList<>();

    static ObjectService service() {
        return Toolbox.service(ToolboxRules.forNewCluster()
                .administrators(new ClientId(0))
                .reserve("", new ClientId(0))
                .reserve("billing/", new ClientId(1), new ClientId(2))
                .quota(new Quota(100_000, 64 << 20, 1000)));
    }

    record Job(String customer, long cents) {}

    void order(BftClient client) {
        Toolbox tools = Toolbox.of(client, "shop");
        tools.queue("billing/jobs", Job.class).put(new Job("ann", 4200));
    }

    void bill(BftClient client) throws InterruptedException {
        Toolbox tools = Toolbox.of(client, "worker-7");
        WorkQueue<Job> jobs = tools.queue("billing/jobs", Job.class);
        try (WorkItem<Job> job = jobs.take(Duration.ofMinutes(1));
                Lease lock = tools.lock("billing/archive").acquire(Duration.ofSeconds(30))) {
            long invoice = tools.counters().add("billing/invoices", 1);
            archive.add(invoice + " for " + job.value().customer() + ", fencing token " + lock.fencing());
            job.done();
        }
    }

    @Test
    void aJobIsBilled() throws Exception {
        order(cluster.as(1));
        bill(cluster.as(2));

        assertThat(archive).singleElement().asString().startsWith("1 for ann, fencing token");
        assertThatThrownBy(() -> order(cluster.as(3))).hasMessageContaining("lacks the permission WRITE");
    }

    @Test
    void othersWatchPricesThatOneClientSets() throws Exception {
        Toolbox tools = Toolbox.of(cluster.as(1), "shop");
        SharedMap<Long> prices = tools.map("billing/prices", Long.class);
        prices.ownership().restrict(Access.ownerOnly().allowAll(Permission.READ));

        MapWatch<Long> watch = prices.watch(Span.startingWith("book/"));
        prices.put("book/atlas", 1900L);
        var told = watch.next(Duration.ofMinutes(1));

        assertThat(told.changes())
                .singleElement()
                .satisfies(change -> assertThat(change.key()).isEqualTo("book/atlas"));
        SharedMap<Long> outside = Toolbox.of(cluster.as(3), "visitor").map("billing/prices", Long.class);
        assertThat(outside.keys(10)).containsExactly("book/atlas");
        assertThatThrownBy(() -> outside.put("book/atlas", 1L)).hasMessageContaining("WRITE");
    }
}
