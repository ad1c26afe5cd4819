/** Keys, a service and time limits for all of Quorate's tests that use sockets, threads or processes. */
package dev.quorate.testing;
