/**
 * Digests, signatures, keys and directory locks: the lowest layer, which knows nothing of replication.
 *
 * <p>API level: stable.
 */
package dev.quorate.crypto;
