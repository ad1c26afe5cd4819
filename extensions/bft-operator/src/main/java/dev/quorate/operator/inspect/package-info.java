/**
 * Commands that check receipts and proofs, and export the journal.
 *
 * <p>API level: internal.
 */
package dev.quorate.operator.inspect;
