/**
 * A client's calls, from their start to their end.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.client.call;
