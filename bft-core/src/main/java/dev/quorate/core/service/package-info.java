/**
 * Calls the service and reads its map, as the effects of a protocol ask. Unlike the protocols, these classes do I/O and log.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.service;
