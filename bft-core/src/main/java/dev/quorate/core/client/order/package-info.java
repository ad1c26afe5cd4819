/**
 * Has calls ordered, as the requests of a session.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.client.order;
