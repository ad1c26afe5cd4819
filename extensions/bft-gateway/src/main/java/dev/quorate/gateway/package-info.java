/** Serves replicated objects over HTTP and JSON: see docs/build/gateway.md. */
@NullMarked
package dev.quorate.gateway;

import org.jspecify.annotations.NullMarked;
