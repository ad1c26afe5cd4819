/**
 * Serves replicated objects over HTTP and JSON: see docs/guides/gateway.md.
 *
 * <p>API level: stable.
 */
package dev.quorate.gateway;
