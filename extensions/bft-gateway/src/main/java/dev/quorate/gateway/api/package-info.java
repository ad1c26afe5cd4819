/**
 * What a gateway offers: its routes, its errors and their description. Nothing here knows a socket.
 *
 * <p>API level: internal.
 */
package dev.quorate.gateway.api;
