/**
 * Keys, a service and time limits for all of Quorate's tests that use sockets, threads or processes.
 *
 * <p>API level: internal.
 */
package dev.quorate.testing;
