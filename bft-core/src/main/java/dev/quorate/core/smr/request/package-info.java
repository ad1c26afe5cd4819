/**
 * Requests wait here until they are ordered, and replies go back to the clients.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.smr.request;
