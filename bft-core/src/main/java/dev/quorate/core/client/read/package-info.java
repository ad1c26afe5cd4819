/**
 * Fast reads and proofs, whose answers are not ordered.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.client.read;
