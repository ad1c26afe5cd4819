/**
 * One check for each step of the protocols' arguments. A check fails as soon as one correct replica or client breaks its
 * invariant, whether or not that does harm in this run.
 *
 * <p>The checks use only events, effects and records. They never call the protocols' rules, so a mistake there cannot hide
 * itself. They depend on the order of observations, but not on their times.
 *
 * <ul>
 *   <li>An effect is judged by what the replica had received between its last start and its decision. Effects cancelled by a
 *       crash are ignored.
 *   <li>In MinBFT, the checkers assemble complete streams from all correct replicas. A replica that knows only part must count
 *       the same votes.
 *   <li>No signature or UI is verified: a forgery is a message that its correct sender never sent. If a {@code Scenario} takes a
 *       replica's identity, that replica may have sent anything.
 * </ul>
 */
package dev.quorate.simulator.check.local;
