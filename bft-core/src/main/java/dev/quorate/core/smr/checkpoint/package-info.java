/**
 * Makes checkpoints and collects the votes that make them stable. A replica that is too far behind fetches the state at
 * one from its peers.
 */
package dev.quorate.core.smr.checkpoint;
