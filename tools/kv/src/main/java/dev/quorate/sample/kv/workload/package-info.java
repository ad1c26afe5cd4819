/** A random workload for the key-value store, and whether what its clients saw is linearizable. */
package dev.quorate.sample.kv.workload;
