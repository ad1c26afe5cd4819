/** The methods of replicated interfaces, and the bytes of their calls, replies and exceptions. */
package dev.quorate.objects.call;
