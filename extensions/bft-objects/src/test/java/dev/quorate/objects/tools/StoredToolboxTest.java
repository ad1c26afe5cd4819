package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Scene.MINUTE;
import static dev.quorate.objects.tools.Scene.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.SnapshotReader;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.tools.Permits.Holder;
import dev.quorate.objects.tools.SharedMap.Versioned;
import java.time.Duration;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/** A state in the Toolbox's format 2, as commit 3f1ac22f wrote it at the start of a {@link LocalClient}'s time. Never rewrite it. */
class StoredToolboxTest {
    @Test
    void allIsThere() throws Exception {
        ObjectService service = Toolbox.service(
                ToolboxRules.forNewCluster().openToAll().reserve("team/", new ClientId(0), new ClientId(1)));
        try (SnapshotReader in =
                new SnapshotReader(new GZIPInputStream(getClass().getResourceAsStream("/states/toolbox-2.gz")))) {
            service.restore(in);
        }
        LocalClient client = LocalClient.of(service);
        Toolbox ann = Toolbox.of(client, "ann");
        SharedMap<String> restricted = Toolbox.of(client.as(1), "bob").map("team/settings", String.class);

        assertThat(restricted.get("colour")).contains(new Versioned<>("red", 1));
        assertRefused(() -> restricted.remove("colour"));
        assertThat(ann.map("large", byte[].class).get("a").orElseThrow().value())
                .hasSize(1_000_000);
        assertThat(ann.counters().get("invoices")).isEqualTo(42);
        assertThat(ann.lock("billing").heldBy()).containsExactly(new Holder(new ClientId(0), "ann", 6));
        assertThat(ann.queue("jobs", String.class).size()).isEqualTo(1);
        assertThat(ann.usage()).isEqualTo(new Quota(6, 1_000_892, 2));

        client.advance(Duration.ofHours(1));
        assertThat(ann.lock("billing").acquire(MINUTE).fencing()).isEqualTo(7);
        assertThat(ann.queue("jobs", String.class).take(MINUTE).value()).isEqualTo("held");
    }
}
