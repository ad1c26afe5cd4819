package dev.quorate.objects.tools;

import dev.quorate.core.BftClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.tools.Leases.Rule;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Ready-made replicated objects, by their names; each is there as soon as somebody uses it. The replicas run {@link #service}, and
 * each client has a toolbox:
 *
 * <pre>{@code
 * Replica.builder().service(Toolbox.service()). ...
 *
 * Toolbox tools = Toolbox.of(client, "worker-7");
 * long invoice = tools.counters().add("invoices", 1);
 * try (Lease lease = tools.lock("billing").acquire(Duration.ofSeconds(30))) {
 *     archive.write(bill, lease.fencing());
 * }
 * }</pre>
 *
 * <p>A call that waits blocks its thread, and polls the cluster at growing intervals. With {@code fastReads} in the
 * configuration these polls are not ordered. Thread-safe.
 */
public final class Toolbox {
    static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

    private final String owner;
    private final Waiter waiter;
    private final Leases leases;
    private final Renewals renewals;
    private final Maps maps;
    private final Counters counters;

    /** A method of {@link Leases} that does not wait. */
    interface Renewals {
        CompletableFuture<Boolean> renew(String pool, UUID ticket, Duration lease);
    }

    Toolbox(BftClient client, String owner, Waiter waiter) {
        this.owner = owner;
        this.waiter = waiter;
        this.leases = ObjectClient.of(Leases.class, client);
        this.renewals = ObjectClient.of(Leases.class, Renewals.class, client);
        this.maps = ObjectClient.of(Maps.class, client);
        this.counters = ObjectClient.of(Counters.class, client);
    }

    /** What the replicas run. Add objects of your own with {@link ObjectService#and}. */
    public static ObjectService service() {
        return ObjectService.of(Leases.class, LeaseBook::new)
                .and(Maps.class, MapBook::new)
                .and(Counters.class, CounterBook::new);
    }

    /**
     * The toolbox of a client. The toolbox never closes the client.
     *
     * @param owner the name under which others see this client
     */
    public static Toolbox of(BftClient client, String owner) {
        return new Toolbox(client, owner, Waiter.SYSTEM);
    }

    /**
     * A lock, which one client holds at a time. To elect a leader, let each candidate acquire one lock, and
     * {@link Lease#keep} it.
     */
    public Permits lock(String name) {
        return semaphore(name, 1);
    }

    /** A semaphore, which up to {@code permits} clients hold at a time. All clients have to pass the same number. */
    public Permits semaphore(String name, int permits) {
        return new Permits(line("permits:" + name, Rule.PERMITS, permits));
    }

    /**
     * A group, which any number of clients join to see each other. A client whose process ends leaves when its lease
     * runs out.
     */
    public Permits group(String name) {
        return new Permits(line("group:" + name, Rule.PERMITS, Integer.MAX_VALUE));
    }

    /**
     * A barrier: waits until {@code parties} clients wait here, this one included. The next ones form the next round.
     *
     * @return false if they were not there within {@code wait}
     */
    public boolean meet(String name, int parties, Duration wait) throws InterruptedException {
        return line("barrier:" + name, Rule.TOGETHER, parties)
                .await(Duration.ofMinutes(10), wait)
                .map(lease -> {
                    lease.close();
                    return true;
                })
                .orElse(false);
    }

    /**
     * A queue of work.
     *
     * @param type of its items: a record, say
     */
    public <T> WorkQueue<T> queue(String name, Class<T> type) {
        return new WorkQueue<>(line("queue:" + name, Rule.ITEMS, 1), Codecs.of(type));
    }

    /** A map from strings to values of one type. */
    public <V> SharedMap<V> map(String name, Class<V> type) {
        return new SharedMap<>(this, name, Codecs.of(type));
    }

    /** All counters. */
    public Counters counters() {
        return counters;
    }

    private Line line(String pool, Rule rule, int count) {
        return new Line(this, pool, rule, count);
    }

    String owner() {
        return owner;
    }

    Waiter waiter() {
        return waiter;
    }

    Leases leases() {
        return leases;
    }

    Renewals renewals() {
        return renewals;
    }

    Maps maps() {
        return maps;
    }
}
