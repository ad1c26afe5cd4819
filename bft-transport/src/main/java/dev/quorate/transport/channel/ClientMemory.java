package dev.quorate.transport.channel;

import dev.quorate.core.ClientId;
import java.util.HashMap;
import java.util.Map;

/**
 * The memory shared by all client connections, for incoming and outgoing frames. A client may hold no more than it
 * leaves free, so it gets at most half and some always remains for the next. A frame that does not fit is dropped, and
 * the protocol recovers as from any loss. Thread-safe.
 */
public final class ClientMemory {
    private final long max;
    private final Map<ClientId, Long> byClient = new HashMap<>();
    private long total;

    /** @param max in bytes */
    public ClientMemory(long max) {
        this.max = max;
    }

    /** One client's budget, which all its connections share. */
    public MemoryBudget of(ClientId client) {
        return new MemoryBudget() {
            @Override
            public boolean tryAcquire(long bytes) {
                return ClientMemory.this.tryAcquire(client, bytes);
            }

            @Override
            public void release(long bytes) {
                add(client, -bytes);
            }
        };
    }

    private synchronized boolean tryAcquire(ClientId client, long bytes) {
        long own = byClient.getOrDefault(client, 0L) + bytes;
        if (own > max - total - bytes) {
            return false;
        }
        add(client, bytes);
        return true;
    }

    private synchronized void add(ClientId client, long bytes) {
        total += bytes;
        byClient.merge(client, bytes, (before, more) -> before + more == 0 ? null : before + more);
    }
}
