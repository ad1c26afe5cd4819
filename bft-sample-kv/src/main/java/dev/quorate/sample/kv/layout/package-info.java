/**
 * How the store's entries lie in the map. The store, its migration and the readers of proofs share this.
 *
 * <p>API level: internal.
 */
package dev.quorate.sample.kv.layout;
