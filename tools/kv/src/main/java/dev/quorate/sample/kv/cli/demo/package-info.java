/**
 * {@code kv demo} and {@code kv play}, which show a cluster under faults.
 *
 * <p>API level: internal.
 */
package dev.quorate.sample.kv.cli.demo;
