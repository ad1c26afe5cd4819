/** The threads that the libraries share for timeouts. */
package dev.quorate.crypto.threads;
