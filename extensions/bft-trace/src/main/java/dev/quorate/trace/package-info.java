/** Records the events of a run in bounded memory, and renders them as text or as a space-time diagram. */
@NullMarked
package dev.quorate.trace;

import org.jspecify.annotations.NullMarked;
