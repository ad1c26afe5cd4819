package dev.quorate.objects.tools;

import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.codec.KeptIfTooLarge;
import dev.quorate.objects.journal.store.Releasing;
import dev.quorate.objects.tools.Access.Grant;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * What a {@link Toolbox} asks of the replicas. A client names each request for a lease by a random ticket, so it may ask again after
 * an unknown outcome. Tickets of different clients are unrelated.
 *
 * <p>A request that is executed late may get a second lease for its ticket. So a holder also passes the fencing token of its
 * lease.
 */
@SuppressWarnings("ArrayRecordComponent") // These records are carried, and never compared.
interface ToolboxCalls {
    /** In place of a fencing token: whatever the ticket has. */
    long ANY = 0;

    /**
     * An object, and what the caller takes it to be. If it does not exist, this defines it.
     *
     * @param count the permits of a semaphore or the parties of a barrier; otherwise 1
     * @param type the shape of the caller's values; empty unless this is a map or a queue
     * @param accepted another shape that the object may have, because the caller can read it
     */
    record Use(ObjectId id, int count, String type, String accepted) {}

    /**
     * A map's value or a queue's item.
     *
     * @param type the shape with which it was written; empty if it comes from the earlier release
     * @param version an entry's version, or an item's number
     */
    record Value(String type, byte[] bytes, long version) {}

    /**
     * What a client asks for.
     *
     * @param holder the name that the client gives itself
     * @param place how long to keep a place in the wait queue; zero to leave the queue unless the lease is there now
     * @param margin is added to the lease and to the place, for clock skew
     */
    record Wish(String holder, Duration lease, Duration place, Duration margin) {}

    /**
     * Where a request stands.
     *
     * @param fencing above 0 if the lease is held
     * @param client the caller, which does not know its number otherwise
     * @param place the request's number in its wait queue
     * @param now the agreed time
     */
    record Turn(long fencing, Optional<Value> item, int client, long place, LineState line, Instant now) {}

    /** A page of holders. The next one begins after the fencing token {@code next}, which is 0 on the last page. */
    record Holders(List<Permits.Holder> holders, long next, LineState line, Instant now) {}

    record Keys(List<String> keys, boolean hasMore) {}

    /** How many rejected items a call has taken, and how many are left. */
    record Taken(int count, long left) {}

    /** What becomes of an item when its lease is released. */
    enum Fate {
        RETURNED,
        DONE,
        REJECTED
    }

    // --- leases

    /** Asks for a lease, or asks again. If the lease is held, it lasts from now on. */
    @KeptIfTooLarge
    Turn ask(Use use, UUID ticket, Wish wish) throws Refusal;

    /** Returns false if the lease has expired. */
    boolean renew(ObjectId id, UUID ticket, long fencing, Duration lease, Duration margin) throws Refusal;

    /** Gives up a lease or a place in the wait queue; false if there was neither. Needs no permission. */
    @Releasing
    boolean release(ObjectId id, UUID ticket, long fencing, Fate fate) throws Refusal;

    /** Ordered, because leases end by the agreed time. */
    Holders holders(ObjectId id, long after) throws Refusal;

    /** Ends some leases that have expired, of any objects. Returns whether there are more. */
    boolean sweep() throws Refusal;

    // --- queues

    void enqueue(Use use, byte[] item) throws Refusal;

    @ReadOnly
    LineState line(ObjectId id) throws Refusal;

    /** Returns some rejected items to the queue, or deletes them. */
    Taken takeRejected(ObjectId id, boolean retries) throws Refusal;

    // --- maps

    @ReadOnly
    Optional<Value> get(String map, String key) throws Refusal;

    /**
     * Sets a value, and returns its version.
     *
     * @param version the one that the key must have, 0 for an absent key. If it has another, the result is 0
     */
    long put(Use use, String key, byte[] value, Optional<Long> version) throws Refusal;

    boolean remove(String map, String key) throws Refusal;

    @ReadOnly
    Keys keys(String map, Optional<String> after, int limit) throws Refusal;

    // --- counters

    long add(String counter, long amount) throws Refusal, ArithmeticException;

    @ReadOnly
    long count(String counter) throws Refusal;

    boolean compareAndSet(String counter, long expected, long value) throws Refusal;

    // --- ownership

    @ReadOnly
    Optional<Integer> owner(ObjectId id) throws Refusal;

    void restrict(Use use, List<Grant> grants) throws Refusal;

    /** Removes a part of the content. Returns whether that was all. */
    boolean clear(ObjectId id, boolean deletes) throws Refusal;

    /** What the caller has used of its quota. */
    @ReadOnly
    Quota usage() throws Refusal;

    /** The Toolbox's methods for a client, which must be able to stop waiting. */
    interface Later {
        CompletableFuture<Turn> ask(Use use, UUID ticket, Wish wish);

        CompletableFuture<Boolean> renew(ObjectId id, UUID ticket, long fencing, Duration lease, Duration margin);

        CompletableFuture<Boolean> release(ObjectId id, UUID ticket, long fencing, Fate fate);

        CompletableFuture<Holders> holders(ObjectId id, long after);

        CompletableFuture<Boolean> sweep();

        CompletableFuture<Void> enqueue(Use use, byte[] item);

        CompletableFuture<LineState> line(ObjectId id);

        CompletableFuture<Taken> takeRejected(ObjectId id, boolean retries);

        CompletableFuture<Optional<Value>> get(String map, String key);

        CompletableFuture<Long> put(Use use, String key, byte[] value, Optional<Long> version);

        CompletableFuture<Boolean> remove(String map, String key);

        CompletableFuture<Keys> keys(String map, Optional<String> after, int limit);

        CompletableFuture<Long> add(String counter, long amount);

        CompletableFuture<Long> count(String counter);

        CompletableFuture<Boolean> compareAndSet(String counter, long expected, long value);

        CompletableFuture<Optional<Integer>> owner(ObjectId id);

        CompletableFuture<Void> restrict(Use use, List<Grant> grants);

        CompletableFuture<Boolean> clear(ObjectId id, boolean deletes);

        CompletableFuture<Quota> usage();
    }
}
