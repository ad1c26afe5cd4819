/**
 * The methods of replicated interfaces, and the bytes of their calls, replies and exceptions.
 *
 * <p>API level: internal.
 */
package dev.quorate.objects.call;
