/**
 * How the journal lies in the service's map, and how its pages travel.
 *
 * <p>API level: internal.
 */
package dev.quorate.objects.journal.store;
