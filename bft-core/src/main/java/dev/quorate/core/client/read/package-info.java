/**
 * Fast and local reads, whose answers are not ordered.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.client.read;
