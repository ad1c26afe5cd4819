/** Serves replicated objects over HTTP and JSON: see docs/build/gateway.md. */
package dev.quorate.gateway;
