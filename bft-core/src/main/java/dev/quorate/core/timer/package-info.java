/**
 * Deadlines that a service keeps in its state, and that fire without any client. Begin with {@link dev.quorate.core.timer.MapTimers}.
 */
@NullMarked
package dev.quorate.core.timer;

import org.jspecify.annotations.NullMarked;
