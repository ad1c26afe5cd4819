/**
 * Makes and checks a {@link dev.quorate.core.StateProof}. Each link of its chain vouches for the next:
 *
 * <ol>
 *   <li>The checker's configuration, and the HANDOVERs since then, give the keys of the proof's epoch.
 *   <li>A quorum of that epoch has signed the root of a state.
 *   <li>That root covers the root of the map.
 *   <li>The map's nodes name their children by digest. Maker and checker run the same query, so they visit the same nodes.
 * </ol>
 *
 * <p>API level: internal.
 */
package dev.quorate.core.proof;
