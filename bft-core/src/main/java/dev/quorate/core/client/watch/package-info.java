/** Waits for changes in the map. */
package dev.quorate.core.client.watch;
