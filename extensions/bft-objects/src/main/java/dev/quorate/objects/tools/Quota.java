package dev.quorate.objects.tools;

/**
 * How much of the {@link Toolbox} one client may fill. A call that would exceed it is refused and changes nothing.
 *
 * <p>A map entry is charged to its last writer, a queue item to the client that added it, and a counter to its first writer. If a client
 * loses the permission to remove its entries, they count until the object's owner or a Toolbox administrator removes them. A client at
 * its quota can still remove entries, release leases, take items, and overwrite its own entries with values that are no larger.
 *
 * @param entries the number of map entries, queue items, counters and restricted objects
 * @param bytes their total size, including names, keys and types. The same bound applies separately to the leases
 * @param leases the number of leases and places in wait queues
 */
public record Quota(long entries, long bytes, long leases) {
    /** Five million entries, 1 GiB, and 100,000 leases. */
    public static final Quota DEFAULT = new Quota(5_000_000, 1L << 30, 100_000);

    public Quota {
        if (entries < 0 || bytes < 0 || leases < 0) {
            throw new IllegalArgumentException(
                    "a quota cannot be negative: " + entries + " entries, " + bytes + " bytes, " + leases + " leases");
        }
    }
}
