/**
 * Runs in which a call halts or splits the replicas, and their operators find the way out.
 *
 * <p>The poison request often has an idempotency key. Clocks jump by half an hour or 60 hours while the parties apply
 * one of three remedies:
 *
 * <ul>
 *   <li>A recovery refuses calls, gives up batches, revokes the client or deploys corrected code, in any combination. Clients stay
 *       open, and some parties miss it.
 *   <li>A restart deploys corrected code after a halt.
 *   <li>A restore creates a cluster with the same members and faults, except wrong clocks. Clients retry their keys in new sessions.
 * </ul>
 *
 * <p>After a recovery or before a restart, a replica that may lose its store gets a seeded one. The power may fail at any write of a
 * decision, and replicas crash while they vouch for it or enter the next epoch. A Byzantine party's backup hides records, invents or
 * voids results, or is damaged.
 *
 * <p>In MinBFT, Byzantine replicas can make one side of a divergence stable. The remedy then starts from that checkpoint, or the
 * run ends if only they hold its state. These runs reconfigure only limits and addresses, and have no watches, twins or
 * volatile counters. Backups and new stores are real temporary files, which never suffer a power failure.
 */
package dev.quorate.simulator.incident;
