/**
 * Threads and pools that know nothing of replication.
 *
 * <p>API level: internal.
 */
package dev.quorate.transport.thread;
