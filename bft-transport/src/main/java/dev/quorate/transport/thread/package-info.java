/** Threads and pools that know nothing of replication. */
package dev.quorate.transport.thread;
