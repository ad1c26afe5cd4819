/** Records the events of a run in bounded memory, and renders them as text or as a space-time diagram. */
package dev.quorate.trace;
