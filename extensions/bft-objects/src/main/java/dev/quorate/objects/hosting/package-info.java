/**
 * Runs the objects of a service at a replica: checks access, calls methods, fires timers, records the journal and saves fields.
 */
package dev.quorate.objects.hosting;
