/** Digests, signatures, keys and directory locks: the lowest layer, which knows nothing of replication. */
@NullMarked
package dev.quorate.crypto;

import org.jspecify.annotations.NullMarked;
