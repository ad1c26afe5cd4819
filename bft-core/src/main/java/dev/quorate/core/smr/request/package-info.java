/**
 * Sends replies and large answers to clients.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.smr.request;
