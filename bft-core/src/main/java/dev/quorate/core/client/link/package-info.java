/** What a client knows about its links to the replicas, and the flow control for their answers. */
package dev.quorate.core.client.link;
