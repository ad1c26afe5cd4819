/** The journal of a service of replicated objects: who called what, when, and with which outcome. */
package dev.quorate.objects.journal;
