/** How the store's entries lie in the map. The store, its migration and the readers of proofs share this. */
package dev.quorate.sample.kv.layout;
