/** Commands that check receipts and proofs, and export the journal. */
package dev.quorate.operator.inspect;
