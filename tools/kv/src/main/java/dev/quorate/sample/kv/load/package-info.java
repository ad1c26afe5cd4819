/** The load generator of all benchmarks. */
package dev.quorate.sample.kv.load;
