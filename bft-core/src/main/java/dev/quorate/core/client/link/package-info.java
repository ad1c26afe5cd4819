/**
 * What a client knows about its links to the replicas, and the flow control for their answers.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.client.link;
