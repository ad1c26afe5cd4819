/**
 * The integration points for a runtime, which provides threads, sockets and clocks for this module's state machines.
 */
package dev.quorate.core.runtime;
