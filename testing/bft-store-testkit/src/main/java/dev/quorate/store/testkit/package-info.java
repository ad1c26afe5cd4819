/**
 * The contract of a replica's store as tests. To run them all on your implementation, extend
 * {@link dev.quorate.store.testkit.ReplicaStoreContract} and specify how the store is opened.
 */
@NullMarked
package dev.quorate.store.testkit;

import org.jspecify.annotations.NullMarked;
