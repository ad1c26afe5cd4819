/**
 * What several commands need: the directory of a cluster, and clients that connect to it.
 *
 * <p>API level: internal.
 */
package dev.quorate.sample.kv.cli.shared;
