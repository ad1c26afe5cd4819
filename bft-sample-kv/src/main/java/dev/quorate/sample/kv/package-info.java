/**
 * The sample: a replicated key-value store, its client and its command line.
 *
 * <p>API level: stable.
 */
package dev.quorate.sample.kv;
