/**
 * Waits for changes in the map.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.client.watch;
