package dev.quorate.objects.tools;

import dev.quorate.core.Versions;
import dev.quorate.core.backup.Seeding;
import dev.quorate.core.map.ServiceScope;
import dev.quorate.objects.Agreed;
import dev.quorate.objects.Span;
import dev.quorate.objects.tools.Access.Grant;
import dev.quorate.objects.tools.ObjectId.Kind;
import dev.quorate.objects.tools.legacy.CounterBook;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The replicated object behind a {@link Toolbox}. Each method checks its arguments and the permission, and then does its work. */
final class ToolboxBook extends ToolboxState implements ToolboxCalls {
    private static final int SWEPT_OBJECTS = 16;

    /** The microseconds of nine years. */
    private static final long NUMBERS_PER_RESTORE = 1L << 48;

    private final Agreed agreed;
    private final transient Catalog catalog;
    private final transient MapTable maps = new MapTable(this);

    ToolboxBook(Agreed agreed, ToolboxRules rules) {
        this.agreed = agreed;
        this.catalog = new Catalog(this, rules, agreed);
    }

    @Override
    Catalog catalog() {
        return catalog;
    }

    /**
     * Positions jump at each restore, so numbers jump with them, whatever time a primary proposes. Only the time separates two restores
     * of one backup.
     */
    @Override
    long leastNumber() {
        long restores = agreed.position().value() / Seeding.SKIPPED_POSITIONS;
        return restores == 0 || !ServiceScope.rules().has(Versions.Feature.RISING_TOKENS)
                ? 0
                : restores * NUMBERS_PER_RESTORE + 1_000 * agreed.time().toEpochMilli();
    }

    /** The client that calls. Refuses while the data of the earlier release has not moved. */
    private int caller() {
        Move.requireDone(this);
        return agreed.client().value();
    }

    private ObjectId permitted(Kind kind, String name, Permission permission) {
        ObjectId id = new ObjectId(kind, name);
        Arguments.id(id);
        catalog.require(caller(), id, permission);
        return id;
    }

    // --- leases

    @Override
    public Turn ask(Use use, UUID ticket, Wish wish) {
        Arguments.use(use);
        Arguments.wish(wish);
        TicketKey key = ticketKey(use.id(), ticket);
        // An object whose leases have all expired ends first, and so may get another count.
        lineOf(use.id()).settle();
        sweep(1);
        Header header = catalog.open(key.client(), use, Permission.ACQUIRE);
        return lineOf(use.id()).ask(key, wish, header);
    }

    @Override
    public boolean renew(ObjectId id, UUID ticket, long fencing, Duration lease, Duration margin) {
        Arguments.lease(lease, margin);
        TicketKey key = ticketKey(id, ticket);
        catalog.require(key.client(), id, Permission.ACQUIRE);
        LineTable line = lineOf(id);
        boolean isHeld = line.renew(key, fencing, lease.plus(margin));
        line.settle();
        return isHeld;
    }

    @Override
    public boolean release(ObjectId id, UUID ticket, long fencing, Fate fate) {
        Arguments.present(fate, "the item's fate");
        TicketKey key = ticketKey(id, ticket);
        if (!tickets.containsKey(key)) {
            return false;
        }
        LineTable line = lineOf(id);
        boolean wasThere = line.release(key, fencing, fate);
        line.settle();
        return wasThere;
    }

    private TicketKey ticketKey(ObjectId id, UUID ticket) {
        Arguments.id(id);
        Arguments.present(ticket, "the ticket");
        Arguments.require(id.kind() != Kind.MAP && id.kind() != Kind.COUNTER, "the " + id + " has no leases");
        return new TicketKey(id, caller(), ticket);
    }

    @Override
    public Holders holders(ObjectId id, long after) {
        Arguments.id(id);
        Arguments.require(after >= 0 && after < Long.MAX_VALUE - 1, after + " is no fencing number");
        catalog.require(caller(), id, Permission.READ);
        return lineOf(id).holders(after);
    }

    @Override
    public boolean sweep() {
        Move.requireDone(this);
        sweep(SWEPT_OBJECTS);
        return firstDue().isPresent();
    }

    /** Settles objects for which nobody may ever ask again. Each call that can add a ticket does this, so they do not pile up. */
    private void sweep(int objects) {
        for (int i = 0; i < objects; i++) {
            firstDue().ifPresent(due -> lineOf(due.id()).settle());
        }
    }

    private Optional<Due> firstDue() {
        return dues.elements(Span.all()).findFirst().filter(due -> !due.at().isAfter(agreed.time()));
    }

    private LineTable lineOf(ObjectId id) {
        return new LineTable(this, id, agreed.time()).expire();
    }

    // --- queues

    @Override
    public void enqueue(Use use, byte[] item) {
        Arguments.use(use, Kind.QUEUE);
        Arguments.value(item);
        int client = caller();
        lineOf(use.id()).settle();
        Header header = catalog.open(client, use, Permission.WRITE);
        LineTable line = lineOf(use.id());
        line.items().enqueue(new ValueTable(this, true).create(client, use, header, "", item, Optional.empty()));
        line.settle();
    }

    @Override
    public LineState line(ObjectId id) {
        Arguments.id(id);
        catalog.require(caller(), id, Permission.READ);
        return lines.get(id).orElse(LineState.EMPTY);
    }

    @Override
    public Taken takeRejected(ObjectId id, boolean retries) {
        Arguments.id(id);
        catalog.require(caller(), id, Permission.ACQUIRE);
        LineTable line = lineOf(id);
        int count = line.items().takeRejected(retries);
        return new Taken(count, line.settle().rejected());
    }

    // --- maps

    @Override
    public Optional<Value> get(String map, String key) {
        Arguments.key(key);
        permitted(Kind.MAP, map, Permission.READ);
        return maps.get(map, key);
    }

    @Override
    public long put(Use use, String key, byte[] value, Optional<Long> version) {
        Arguments.use(use, Kind.MAP);
        Arguments.key(key);
        Arguments.value(value);
        Arguments.present(version, "the version");
        int client = caller();
        return maps.put(client, use, catalog.open(client, use, Permission.WRITE), key, value, version);
    }

    @Override
    public boolean remove(String map, String key) {
        Arguments.key(key);
        ObjectId id = permitted(Kind.MAP, map, Permission.WRITE);
        boolean wasThere = maps.remove(map, key);
        catalog.removeIfUnused(id);
        return wasThere;
    }

    @Override
    public Keys keys(String map, Optional<String> after, int limit) {
        Arguments.present(after, "the key");
        after.ifPresent(Arguments::key);
        permitted(Kind.MAP, map, Permission.READ);
        return maps.keys(map, after, limit);
    }

    // --- counters

    @Override
    public long add(String counter, long amount) {
        ObjectId id = permitted(Kind.COUNTER, counter, Permission.WRITE);
        long sum = CounterBook.sum(valueOf(counter), amount);
        set(id, sum);
        return sum;
    }

    @Override
    public long count(String counter) {
        permitted(Kind.COUNTER, counter, Permission.READ);
        return valueOf(counter);
    }

    @Override
    public boolean compareAndSet(String counter, long expected, long value) {
        ObjectId id = permitted(Kind.COUNTER, counter, Permission.WRITE);
        if (valueOf(counter) != expected) {
            return false;
        }
        set(id, value);
        return true;
    }

    private long valueOf(String counter) {
        return counters.get(counter).map(Count::value).orElse(0L);
    }

    /** The client that first makes a counter differ from 0 pays for it. */
    private void set(ObjectId id, long value) {
        Optional<Charge> charge = counters.get(id.name()).map(Count::charge);
        if (value == 0) {
            charge.ifPresent(catalog::refund);
            counters.remove(id.name());
            catalog.removeIfUnused(id);
        } else if (charge.isPresent()) {
            counters.put(id.name(), new Count(value, charge.get()));
        } else {
            int client = caller();
            catalog.open(client, new Use(id, 1, "", ""), Permission.WRITE);
            counters.put(id.name(), new Count(value, catalog.charge(new Account(client, false), id, 0, charge)));
        }
    }

    // --- ownership

    @Override
    public Optional<Integer> owner(ObjectId id) {
        Arguments.id(id);
        catalog.require(caller(), id, Permission.READ);
        return catalog.ownerOf(id, headers.get(id));
    }

    @Override
    public void restrict(Use use, List<Grant> grants) {
        Arguments.use(use);
        Arguments.grants(grants);
        int client = caller();
        lineOf(use.id()).settle();
        catalog.restrict(client, use, grants);
    }

    @Override
    public boolean clear(ObjectId id, boolean deletes) {
        Arguments.id(id);
        catalog.requireMayClear(caller(), id);
        LineTable line = lineOf(id);
        if (id.kind() == Kind.COUNTER) {
            set(id, 0);
        }
        boolean isDone = id.kind() == Kind.MAP ? maps.clear(id.name()) : line.clear();
        if (isDone && deletes) {
            catalog.unpin(id);
        }
        line.save();
        return isDone;
    }

    @Override
    public Quota usage() {
        int client = caller();
        Usage data = catalog.usage(new Account(client, false));
        return new Quota(
                data.entries(),
                data.bytes(),
                catalog.usage(new Account(client, true)).entries());
    }
}
