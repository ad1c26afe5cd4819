/** The journal of a service of replicated objects: who called what, when, and with which outcome. */
@NullMarked
package dev.quorate.objects.journal;

import org.jspecify.annotations.NullMarked;
