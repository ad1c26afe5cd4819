/** Receipts, in which replicas sign the result of one call. Begin with {@link dev.quorate.core.receipt.Receipt}. */
@NullMarked
package dev.quorate.core.receipt;

import org.jspecify.annotations.NullMarked;
