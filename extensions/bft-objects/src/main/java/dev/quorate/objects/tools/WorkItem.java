package dev.quorate.objects.tools;

/**
 * An item of a {@link WorkQueue} that this client works on. Closing it without {@link #done} gives it to the next
 * client that asks, before all other items.
 *
 * @param <T> the item's type
 */
public final class WorkItem<T> implements AutoCloseable {
    private final Lease lease;
    private final T value;

    WorkItem(Lease lease, T value) {
        this.lease = lease;
        this.value = value;
    }

    public T value() {
        return value;
    }

    /** Returns the lease under which this client holds the item. Renew it to keep the item longer. */
    public Lease lease() {
        return lease;
    }

    /**
     * Removes the item from the queue permanently. Returns false if the replicas no longer had the lease, in which case another
     * client may process the item again.
     *
     * @throws dev.quorate.core.InvocationException if the cluster does not answer. The call is then retried in the background
     */
    public boolean done() {
        return lease.done();
    }

    @Override
    public void close() {
        lease.close();
    }
}
