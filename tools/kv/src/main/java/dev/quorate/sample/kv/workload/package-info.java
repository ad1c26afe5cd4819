/**
 * A random workload for the key-value store, and whether what its clients saw is linearizable.
 *
 * <p>API level: internal.
 */
package dev.quorate.sample.kv.workload;
