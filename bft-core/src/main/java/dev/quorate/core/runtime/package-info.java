/**
 * Where a runtime plugs in: threads, sockets and clocks around the state machines of this module.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.runtime;
