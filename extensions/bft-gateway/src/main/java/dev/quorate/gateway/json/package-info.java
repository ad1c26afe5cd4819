/**
 * The JSON of Java's types, and its schemas.
 *
 * <p>API level: internal.
 */
package dev.quorate.gateway.json;
