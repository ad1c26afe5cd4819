/** Runs a service without a cluster, for unit tests and for replaying a journal. */
package dev.quorate.objects.local;
