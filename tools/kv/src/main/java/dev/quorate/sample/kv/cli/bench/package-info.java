/**
 * {@code kv bench}: its load, its measurements and its reports.
 *
 * <p>API level: internal.
 */
package dev.quorate.sample.kv.cli.bench;
