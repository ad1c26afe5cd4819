/** Digests, signatures, keys and directory locks: the lowest layer, which knows nothing of replication. */
package dev.quorate.crypto;
