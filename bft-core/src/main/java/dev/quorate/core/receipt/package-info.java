/** Receipts, in which replicas sign the result of one call. Begin with {@link dev.quorate.core.receipt.Receipt}. */
package dev.quorate.core.receipt;
