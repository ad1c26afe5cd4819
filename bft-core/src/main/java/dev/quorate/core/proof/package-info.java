/**
 * Encodes and checks receipts, and checks a saved {@link dev.quorate.core.StateProof}. Each link of a proof's chain vouches for the next:
 *
 * <ol>
 *   <li>The checker's configuration, and the HANDOVERs since then, give the keys of the proof's epoch.
 *   <li>A quorum of that epoch has signed the root of a state.
 *   <li>That root covers the root of the map.
 *   <li>The map's nodes name their children by digest. The checker runs the proof's query on them.
 * </ol>
 */
package dev.quorate.core.proof;
