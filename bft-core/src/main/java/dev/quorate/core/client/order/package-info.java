/** Has calls ordered, as the requests of a session. */
package dev.quorate.core.client.order;
