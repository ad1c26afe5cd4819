/**
 * External keys in an ssh-agent.
 *
 * <p>API level: internal.
 */
package dev.quorate.crypto.agent;
