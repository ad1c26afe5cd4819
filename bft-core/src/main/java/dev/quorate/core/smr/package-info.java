/**
 * What the protocols share. This package holds the common types: the events that a replica handles, the effects that it
 * returns, its mode, and the window of positions. The packages inside do the work, and {@code replica} joins them.
 */
package dev.quorate.core.smr;
