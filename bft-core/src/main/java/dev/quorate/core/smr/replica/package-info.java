/** Joins the other packages into the part of a replica that is the same in every protocol, and proposes batches. */
package dev.quorate.core.smr.replica;
