/** What several commands need: the directory of a cluster, and clients that connect to it. */
package dev.quorate.sample.kv.cli.shared;
