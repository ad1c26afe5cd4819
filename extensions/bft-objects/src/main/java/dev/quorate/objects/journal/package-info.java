/**
 * The journal of a service of replicated objects: who called what, when, and with which outcome.
 *
 * <p>API level: stable.
 */
package dev.quorate.objects.journal;
