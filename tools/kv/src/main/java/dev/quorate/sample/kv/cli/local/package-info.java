/** A cluster on this machine, with each replica in a process of its own. */
package dev.quorate.sample.kv.cli.local;
