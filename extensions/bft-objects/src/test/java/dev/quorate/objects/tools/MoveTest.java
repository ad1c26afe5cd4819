package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Scene.MARGIN;
import static dev.quorate.objects.tools.Scene.MINUTE;
import static dev.quorate.objects.tools.Scene.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.tools.ObjectId.Kind;
import dev.quorate.objects.tools.Permits.Holder;
import dev.quorate.objects.tools.SharedMap.Versioned;
import dev.quorate.objects.tools.legacy.Leases;
import dev.quorate.objects.tools.legacy.Maps;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the earlier release has stored moves whole. Its calls are made here as they would be replayed. */
class MoveTest {
    private static final byte[] RED = Codecs.of(String.class).encode("red");

    private static Leases.Turn askEarlier(Scene scene, int client, String pool, Leases.Rule rule, int count) {
        return ObjectClient.of(Leases.class, scene.client(client))
                .ask(pool, new UUID(0, 1), new Leases.Wish(rule, count, "client " + client, MINUTE));
    }

    @Test
    void heldLeasesFencingNumbersAndVersionsSurvive() throws Exception {
        Scene scene = Scene.restoring(ToolboxRules.forExistingCluster().openToAll());
        Leases leases = ObjectClient.of(Leases.class, scene.client(1));
        Maps maps = ObjectClient.of(Maps.class, scene.client(1));
        Counters counters = ObjectClient.of(Counters.class, scene.client(1));
        leases.put("queue:jobs", RED);
        leases.put("queue:jobs", Codecs.of(String.class).encode("blue"));
        askEarlier(scene, 1, "queue:jobs", Leases.Rule.ITEMS, 1);
        long fencing =
                askEarlier(scene, 1, "permits:bill", Leases.Rule.PERMITS, 1).fencing();
        askEarlier(scene, 2, "permits:bill", Leases.Rule.PERMITS, 1);
        long version = maps.put("settings", "colour", RED);
        counters.add("invoices", 41);
        assertThat(scene.storedEntries()).isZero();

        Toolbox tools = scene.tools(0, "ann");
        assertThat(tools.map("settings", String.class).get("colour")).contains(new Versioned<>("red", version));
        assertThat(tools.lock("bill").heldBy()).containsExactly(new Holder(new ClientId(1), "client 1", fencing));
        assertThat(tools.queue("jobs", String.class).size()).isEqualTo(1);
        assertThat(tools.lock("bill").acquire(MINUTE).fencing()).isGreaterThan(fencing);
        assertThat(scene.elapsed()).isGreaterThanOrEqualTo(MINUTE.plus(MARGIN));
        assertThat(tools.queue("jobs", String.class).take(MINUTE).value()).isEqualTo("red");
        assertThat(tools.queue("jobs", String.class).take(MINUTE).value()).isEqualTo("blue");

        assertThat(counters.add("invoices", 1)).isEqualTo(42);
        assertThat(tools.counters().get("invoices")).isEqualTo(42);
        assertRefused(() -> maps.put("settings", "colour", RED));
        assertRefused(() -> maps.get("settings", "colour"));
        assertRefused(() -> leases.put("queue:jobs", RED));
    }

    @Test
    @Tag("long")
    void muchDataMovesInStepsThatAnyClientCanFinish() throws Exception {
        Scene scene = Scene.quick(ToolboxRules.forExistingCluster().openToAll().quota(new Quota(1, 1000, 1)));
        Maps maps = ObjectClient.of(Maps.class, scene.client(1));
        byte[] large = new byte[9_000_000];
        new Random(1).nextBytes(large);
        byte[] encoded = Codecs.of(byte[].class).encode(large);
        String longKey = "k".repeat(5000);
        for (int i = 0; i < 600; i++) {
            maps.put("many", "key " + i, RED);
        }
        maps.put("large", longKey, encoded);
        ObjectClient.of(Leases.class, scene.client(1)).put("queue:large", encoded);

        assertThat(maps.move()).isFalse();
        assertRefused(() -> maps.put("many", "late", RED));

        Toolbox tools = scene.tools(0, "ann");
        assertThat(tools.map("many", String.class).keys(2000)).hasSize(600);
        assertThat(Arrays.mismatch(
                        tools.map("large", byte[].class)
                                .get(longKey)
                                .orElseThrow()
                                .value(),
                        large))
                .isEqualTo(-1);
        assertThat(Arrays.mismatch(
                        tools.queue("large", byte[].class).take(MINUTE).value(), large))
                .isEqualTo(-1);
        assertThat(tools.map("many", String.class).put("key 0", "blue")).isGreaterThan(601);
    }

    /** These calls failed halfway, and later results depend on what they had changed by then. */
    @Test
    void callsThatFailedReplayAsTheyRan() throws Exception {
        Scene scene = Scene.restoring(ToolboxRules.forExistingCluster().openToAll());
        Maps maps = ObjectClient.of(Maps.class, scene.client(1));
        assertThatThrownBy(() -> maps.put("cache", null, RED)).isInstanceOf(InvocationException.class);
        assertThat(maps.put("settings", "colour", RED)).isEqualTo(2);
        assertThat(maps.put("cache", null, RED)).isEqualTo(3);
        assertThatThrownBy(() -> maps.put("cache", "a", RED)).isInstanceOf(InvocationException.class);
        assertThat(maps.put("settings", "nothing", null)).isEqualTo(5);
        assertThatThrownBy(() -> askEarlier(scene, 1, "permits:a", null, 1)).isInstanceOf(InvocationException.class);
        Counters counters = ObjectClient.of(Counters.class, scene.client(1));
        counters.add("full", Long.MAX_VALUE);
        assertThatThrownBy(() -> counters.add("full", 1)).hasMessage("long overflow");

        Toolbox tools = scene.tools(0, "ann");
        assertThat(tools.map("cache", String.class).get("null")).contains(new Versioned<>("red", 3));
        assertThat(tools.lock("a").tryAcquire(MINUTE, Duration.ZERO)).isPresent();
    }

    @Test
    void oneTicketUnderBothFormsOfALongNameBreaksNoLock() throws Exception {
        Scene scene = Scene.quick(ToolboxRules.forExistingCluster().openToAll());
        String name = "x".repeat(1000);
        askEarlier(scene, 1, "permits:" + name, Leases.Rule.PERMITS, 1);
        askEarlier(scene, 1, "permits:" + ObjectId.of(Kind.SEMAPHORE, name).name(), Leases.Rule.PERMITS, 1);
        scene.pass(Duration.ofHours(1));

        assertThat(scene.tools(0, "ann").lock("other").tryAcquire(MINUTE, Duration.ZERO))
                .isPresent();
    }

    /** Replicas may hold votes for the digests of the earlier release's checkpoints. */
    @Test
    void untilTheMoveTheStateHasOnlyTheEarlierObjects() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (SnapshotWriter out = new SnapshotWriter(bytes)) {
            Toolbox.service(ToolboxRules.forExistingCluster().openToAll()).snapshot(out);
        }

        assertThat(HexFormat.of().formatHex(Digest.sha256(bytes.toByteArray()).toArray()))
                .isEqualTo("488371140cff38f13441730f126b005f36bfb110937a46003210bb0378251c39");
    }
}
