/**
 * Searches all histories of small worlds, on production's replicas and clients. See docs/internals/simulator.md.
 *
 * <p>A {@link dev.quorate.simulator.explore.SmallWorld} is a list of rounds. {@code Search} finds the different ways through
 * them, by asking {@code Reactions} what each party may do in a round. {@code Playback} then plays each history in one
 * simulated cluster, under all checkers, and demands progress from its end.
 *
 * <p>In a <i>disturbed</i> round, the checker tries every combination of these choices:
 *
 * <ul>
 *   <li>Each member hears any sender first, and delivery stops at any point. The rest is lost.
 *   <li>Each member gets at most one plain Byzantine message. In MinBFT, the Byzantine replica appends one or two to its stream,
 *       and each replica gets any prefix.
 *   <li>Where crashes are enabled, one replica is killed or loses power at any disk operation or before any send, and restarts at
 *       once. A power failure at a disk operation loses some unsynced records, and one before a send loses all of them.
 * </ul>
 *
 * <p>Session openings, view-change requests, ticks and a new epoch's first view are never disturbed. After the last round, the
 * Byzantine replica falls silent and the network becomes timely, but lost messages stay lost. Within a virtual minute, all
 * requests and a new one must complete, and correct replicas must execute the same batches. Any exception is a violation too.
 */
package dev.quorate.simulator.explore;
