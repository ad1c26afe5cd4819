/**
 * Calls the service and reads its map, as the effects of a protocol ask. Unlike the protocols, these classes do I/O and log.
 */
package dev.quorate.core.service;
