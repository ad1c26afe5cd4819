/**
 * Deadlines that a service keeps in its state, and that fire without any client. Begin with {@link dev.quorate.core.timer.MapTimers}.
 *
 * <p>API level: stable.
 */
package dev.quorate.core.timer;
