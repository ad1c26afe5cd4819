/**
 * Records the events of a run in bounded memory, and renders them as text or as a space-time diagram.
 *
 * <p>API level: stable.
 */
package dev.quorate.trace;
