/** A client's calls, from their start to their end. */
package dev.quorate.core.client.call;
