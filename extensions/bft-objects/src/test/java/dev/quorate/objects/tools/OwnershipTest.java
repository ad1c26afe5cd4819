package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Permission.ACQUIRE;
import static dev.quorate.objects.tools.Permission.READ;
import static dev.quorate.objects.tools.Permission.WRITE;
import static dev.quorate.objects.tools.Scene.MARGIN;
import static dev.quorate.objects.tools.Scene.MINUTE;
import static dev.quorate.objects.tools.Scene.SECOND;
import static dev.quorate.objects.tools.Scene.ask;
import static dev.quorate.objects.tools.Scene.assertRefused;
import static dev.quorate.objects.tools.Scene.use;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.objects.Entries;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.Span;
import dev.quorate.objects.tools.ObjectId.Kind;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import dev.quorate.objects.tools.ToolboxState.Content;
import dev.quorate.objects.tools.ToolboxState.EntryKey;
import dev.quorate.objects.tools.ToolboxState.Slot;
import dev.quorate.objects.tools.ToolboxState.Ticket;
import dev.quorate.objects.tools.ToolboxState.TicketKey;
import dev.quorate.objects.tools.legacy.Leases;
import dev.quorate.objects.tools.legacy.Maps;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Who may do what. Ann and Bob are a team, and Eve is not in it. */
class OwnershipTest {
    private static final ClientId ANN = new ClientId(1);
    private static final ClientId BOB = new ClientId(2);
    private static final ClientId EVE = new ClientId(3);

    private final Scene scene = Scene.restoring(ToolboxRules.forNewCluster()
            .openToAll()
            .administrators(new ClientId(0))
            .reserve("team/", ANN, BOB)
            .reserve("team/eve/", EVE));
    private final Toolbox administrator = scene.tools(0, "root");
    private final Toolbox ann = scene.tools(1, "ann");
    private final Toolbox bob = scene.tools(2, "bob");
    private final Toolbox eve = scene.tools(3, "eve");

    @Test
    void anOutsiderGetsAtNothingUnderAReservedPrefix() throws Exception {
        SharedMap<String> map = eve.map("team/x", String.class);
        WorkQueue<String> queue = eve.queue("team/x", String.class);
        Counters proxy = ObjectClient.of(Counters.class, scene.client(3));
        ann.map("team/x", String.class).put("a", "secret");
        long stored = scene.storedEntries();

        assertRefused(() -> map.get("a"))
                .hasMessageContaining("Client 3 lacks the permission READ for the map \"team/x\"");
        assertRefused(() -> map.put("a", ""));
        assertRefused(() -> map.replace("b", 0, ""));
        assertRefused(() -> map.remove("a"));
        assertRefused(() -> map.keys(1));
        assertRefused(() -> map.watch("a"));
        assertRefused(() -> map.awaitChange("a", 0, SECOND));
        assertRefused(() -> map.ownership().owner());
        assertRefused(() -> map.ownership().delete());
        assertRefused(() -> map.ownership().restrict(Access.ownerOnly()));
        assertRefused(() -> queue.put(""));
        assertRefused(() -> queue.take(MINUTE));
        assertRefused(queue::size);
        assertRefused(queue::discardRejected);
        assertRefused(() -> eve.lock("team/x").acquire(MINUTE));
        assertRefused(() -> eve.group("team/x").holders());
        assertRefused(() -> eve.meet("team/x", 1, SECOND));
        assertRefused(() -> eve.counters().get("team/x"));
        assertRefused(() -> eve.counters().compareAndSet("team/x", 0, 1));
        assertRefused(() -> proxy.add("team/x", 1)).hasMessageContaining("WRITE");

        assertThat(scene.storedEntries()).isEqualTo(stored);
        assertThat(eve.counters().add("team/eve/x", 1)).isEqualTo(1);
        assertRefused(() -> ann.counters().get("team/eve/x"));
    }

    @Test
    void noWatchReachesIntoAnotherObject() throws Exception {
        BftClient client = scene.client(3);
        var entries = Entries.ofMap(ToolboxCalls.class, "entries", EntryKey.class, Content.class);
        var tickets = Entries.ofMap(ToolboxCalls.class, "tickets", TicketKey.class, Ticket.class);
        var holders = Entries.ofMap(ToolboxCalls.class, "holders", Slot.class, TicketKey.class);
        var lines = Entries.ofMap(ToolboxCalls.class, "lines", ObjectId.class, LineState.class);
        var items = Entries.ofMap(ToolboxCalls.class, "items", Slot.class, Content.class);
        ObjectId open = new ObjectId(Kind.QUEUE, "open");
        ObjectId reserved = new ObjectId(Kind.QUEUE, "team/x");
        EntryKey first = new EntryKey("open", "");
        entries.watch(client, EntryKey.from("open", ""));

        assertRefused(() -> entries.watch(client, Span.all()));
        assertRefused(() -> entries.watch(client, Span.from(first)));
        assertRefused(() -> entries.watch(client, Span.between(first, new EntryKey("u", ""))));
        assertRefused(() -> entries.watch(client, Span.from(first).through(new EntryKey("open\0", ""))));
        assertRefused(() -> tickets.watch(client, Span.key(new TicketKey(open, 1, new UUID(0, 0)))));
        assertRefused(() -> holders.watch(client, Slot.after(reserved, 0)));
        assertRefused(() -> holders.watch(client, Span.from(new Slot(open, 1))));
        assertRefused(() -> lines.watch(client, Span.key(reserved)));
        assertRefused(() -> lines.watch(client, Span.from(open)));
        assertRefused(() -> items.watch(client, Slot.after(open, 0)));
    }

    @Test
    void theCreatorOwnsRestrictsAndDeletes() throws Exception {
        SharedMap<String> map = ann.map("team/prices", String.class);
        SharedMap<String> bobs = bob.map("team/prices", String.class);
        map.put("a", "1");
        bobs.put("b", "2");
        MapWatch<String> watch = bobs.watch("a");
        assertThat(bobs.ownership().owner()).contains(ANN);
        assertRefused(() -> bobs.ownership().restrict(Access.ownerOnly())).hasMessageContaining("Client 1 owns");
        assertRefused(() -> bobs.ownership().clear());

        map.ownership().restrict(Access.ownerOnly().allow(READ, EVE).allow(WRITE, BOB));
        assertThat(eve.map("team/prices", String.class).keys(9)).containsExactly("a", "b");
        assertRefused(() -> eve.map("team/prices", String.class).remove("a"));
        bobs.put("a", "3");
        assertRefused(() -> bobs.get("a"));
        assertRefused(() -> watch.next(SECOND));

        map.ownership().clear();
        assertRefused(() -> bobs.keys(9));
        map.ownership().delete();
        assertThat(bobs.keys(9)).isEmpty();
        assertThat(bobs.ownership().owner()).isEmpty();
        assertThat(List.of(ann.usage(), bob.usage())).containsOnly(new Quota(0, 0, 0));
    }

    @Test
    void aDeletedLockStaysRestrictedAndPaidForWhileItIsHeld() throws Exception {
        Permits lock = ann.lock("team/lock");
        lock.ownership().restrict(Access.ownerOnly());
        Lease lease = lock.acquire(MINUTE);

        lock.ownership().delete();
        assertRefused(() -> bob.lock("team/lock").holders());
        assertThat(ann.usage().entries()).isEqualTo(1);

        lease.close();
        assertThat(bob.lock("team/lock").holders()).isEmpty();
        assertThat(ann.usage()).isEqualTo(new Quota(0, 0, 0));
    }

    @Test
    void nobodyLocksOthersOutOfACommonNameByBeingFirst() {
        eve.map("settings", Long.class).put("squatter", 1L);

        assertRefused(() -> eve.map("settings", Long.class).ownership().restrict(Access.ownerOnly()))
                .hasMessageContaining("ToolboxRules.reserve");
        SharedMap<String> settings = ann.map("settings", String.class);
        settings.ownership().clear();
        settings.put("colour", "red");
    }

    @Test
    void anAdministratorTakesANameBackButEndsNoLease() throws Exception {
        Lease squatter = eve.semaphore("leader", 5).acquire(MINUTE);
        ToolboxCalls waiting = scene.raw(3);
        Use five = use(Kind.SEMAPHORE, "leader", 5);
        IntStream.range(0, 6).forEach(ticket -> ask(waiting, five, ticket));
        Ownership lock = administrator.lock("leader").ownership();
        Access access = Access.ownerOnly().allow(ACQUIRE, ANN).allowAll(READ);

        lock.restrict(access);
        lock.clear();
        assertRefused(squatter::renew);
        assertThat(squatter.isHeld()).isTrue();
        assertThat(ann.lock("leader").holders()).hasSize(5);

        scene.pass(MINUTE.plus(MARGIN));
        lock.restrict(access);
        assertThat(ann.lock("leader").tryAcquire(MINUTE, Duration.ZERO)).isPresent();
        assertRefused(() -> eve.lock("leader").acquire(MINUTE));
        assertThat(eve.usage().leases()).isZero();
    }

    @Test
    void theEarlierInterfacesAreClosedFromTheStart() {
        BftClient client = scene.client(3);

        assertRefused(() -> ObjectClient.of(Maps.class, client).put("team/x", "a", new byte[1]))
                .hasMessageContaining("upgrade");
        assertRefused(() -> ObjectClient.of(Leases.class, client).put("queue:team/x", new byte[1]));
        assertRefused(() -> ObjectClient.of(Counters.class, client).add("team/x", 1));
    }
}
