/**
 * Joins the other packages into the part of a replica that is the same in every protocol. It also proposes batches, and
 * repeats messages that may have been lost.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.smr.replica;
