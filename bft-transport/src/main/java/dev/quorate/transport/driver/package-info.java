/**
 * The threads and channels that host a {@link dev.quorate.core.driver.ReplicaDriver}.
 *
 * <p>A replica has these threads: event loops, which read and write channels; workers, which validate what arrived; the
 * replica thread, which runs the protocol; and the service thread, which alone touches the service.
 *
 * <p>While the replica thread sleeps, an event loop may stand in for it, under a lock: see {@code ReplicaLoop}. So code marked
 * "for the replica thread" runs on one thread at a time, but not always on the same one.
 */
package dev.quorate.transport.driver;
