/**
 * {@code kv soak}: a long run of real processes that looks for lost writes and leaks.
 *
 * <p>API level: internal.
 */
package dev.quorate.sample.kv.cli.soak;
