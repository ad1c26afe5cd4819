package dev.quorate.objects.tools.legacy;

import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.codec.NotRolledBack;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * Leases, for which clients queue: what locks, semaphores, elections, groups, queues and barriers are made of.
 *
 * <p>A client names each request by a ticket that it draws at random, so it may ask again after an unknown outcome. While it
 * waits it only reads its {@link #place}, and asks again when that says so, or after {@link Turn#again}.
 */
public interface Leases {
    /** When waiting clients get a lease. */
    enum Rule {
        /** While fewer than {@code count} leases are held. */
        PERMITS,
        /** When there is an item that was {@link #put} and that nobody holds. */
        ITEMS,
        /** When {@code count} wait: all of them at once. */
        TOGETHER
    }

    /**
     * What a client asks for.
     *
     * @param holder who it is, for people
     * @param lease how long to hold it unless it is renewed
     */
    record Wish(Rule rule, int count, String holder, Duration lease) {}

    /**
     * Where a request stands.
     *
     * @param fencing above 0 if the lease is held: higher than that of every lease before it
     * @param item what was leased; empty unless the rule is {@link Rule#ITEMS}
     * @param place how many wait before this one
     * @param again after how long to ask again at the latest, to keep the place
     */
    @SuppressWarnings("ArrayRecordComponent") // Carried from the replicas to the client; never compared.
    record Turn(long fencing, byte[] item, int place, Duration again) {
        boolean isHeld() {
            return fencing > 0;
        }
    }

    /**
     * Asks for a lease, or asks again.
     *
     * @param pool the name of what is leased
     * @throws IllegalArgumentException if the wish makes no sense
     */
    @NotRolledBack
    Turn ask(String pool, UUID ticket, Wish wish) throws IllegalArgumentException;

    /** How many wait before a request; -1 if it is time to ask again: the lease is there, or the place was lost. */
    @ReadOnly
    int place(String pool, UUID ticket);

    /** Holds a lease for another while from now on; false if it has expired. */
    @NotRolledBack
    boolean renew(String pool, UUID ticket, Duration lease) throws IllegalArgumentException;

    /**
     * Gives a lease back, or the place in the wait queue; false if there was neither.
     *
     * @param isDone whether an item is removed for good; otherwise it is the next one that somebody gets
     */
    @NotRolledBack
    boolean release(String pool, UUID ticket, boolean isDone);

    /** Adds an item, to be leased by one client at a time until it is done. */
    @NotRolledBack
    void put(String pool, byte[] item);

    /** How many items nobody holds. */
    @ReadOnly
    long items(String pool);

    /** Who holds a lease, in the order in which they got them. Ordered, since leases end by the agreed time. */
    @NotRolledBack
    List<String> holders(String pool);

    /** Closes the earlier interfaces, and moves a part of this object's data. Returns whether all of it has moved. */
    boolean move();
}
