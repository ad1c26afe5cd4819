/**
 * Gives committed batches to the service in order, and fetches those that this replica lacks. Rejoining and the end of
 * an epoch are here, too, because both begin when something is executed.
 */
package dev.quorate.core.smr.execution;
