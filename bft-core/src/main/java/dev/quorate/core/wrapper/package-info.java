/**
 * Base classes for wrapping a service, for example to check or count its calls. Extend {@link ForwardingService}, or
 * {@link ServiceWrapper} if the wrapper adds to the replicated state.
 */
@NullMarked
package dev.quorate.core.wrapper;

import org.jspecify.annotations.NullMarked;
