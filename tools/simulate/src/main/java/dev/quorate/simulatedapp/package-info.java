/**
 * An application that the simulator runs: production's object clients and Toolbox, on virtual time. It checks what their guides promise.
 *
 * <ul>
 *   <li>Servers and short jobs share a client's identity, and so evict each other's sessions. A server may crash, or close its client
 *       while threads use it. Each client's machine is cut off for up to four seconds, in a fault phase of at least ten.
 *   <li>Processes book orders with idempotency keys, and retry recent orders of any process of the same client.
 *   <li>Each booking sets a timer. Processes copy the journal, whose entries expire after six seconds, and look for their orders and
 *       timers. A client that is not a reader asks for entries.
 *   <li>Threads join a group, keep short leases, compete for a lock and a semaphore, take items, meet at a barrier and watch a map.
 *       If the clock skew is small, a process dies holding a lock that another waits for.
 *   <li>A thread overloads its client, unless the run has strategies.
 *   <li>With upgrades, the replicas restart in turn with a release whose stored record has a new component, and the service version
 *       is raised under load. Clients of both releases compare the records with the journal. Undisturbed runs start on the new release.
 *   <li>With operators, a call halts the replicas, and all processes end before the recovery. An auditor then reads the whole journal,
 *       which does not expire in these runs, and waits for every timer.
 * </ul>
 */
package dev.quorate.simulatedapp;
