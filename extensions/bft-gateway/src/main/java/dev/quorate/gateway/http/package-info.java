/**
 * The server: who may call, how much it holds, and how long it waits.
 *
 * <p>API level: internal.
 */
package dev.quorate.gateway.http;
