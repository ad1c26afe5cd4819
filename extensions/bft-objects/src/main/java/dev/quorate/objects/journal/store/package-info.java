/** How the journal lies in the service's map, and how its pages travel. */
package dev.quorate.objects.journal.store;
