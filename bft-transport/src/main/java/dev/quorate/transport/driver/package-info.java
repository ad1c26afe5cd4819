/**
 * The threads around a replica's state machine. Internal to the runtime: applications have no use for
 * it.
 *
 * <p>A replica has these threads: event loops, which read and write channels; workers, which validate what arrived; the
 * replica thread, which runs the protocol; and the service thread, which alone touches the service.
 *
 * <p>While the replica thread sleeps, an event loop may stand in for it, under a lock: see {@code ReplicaLoop}. So what is
 * "for the replica thread" is used by one thread at a time, but not always by the same.
 *
 * <p>API level: internal.
 */
package dev.quorate.transport.driver;
