/** What a gateway offers: its routes, its errors and their description. Nothing here knows a socket. */
package dev.quorate.gateway.api;
