/** The store's operations, their limits, and the bytes of operations and results. */
package dev.quorate.sample.kv.format;
