/**
 * Serves replicated objects over HTTP and JSON: see docs/build/gateway.md.
 *
 * <p>API level: stable.
 */
package dev.quorate.gateway;
