/**
 * Runs a service without a cluster, for unit tests and for replaying a journal.
 *
 * <p>API level: internal.
 */
package dev.quorate.objects.local;
