package dev.quorate.core.runtime;

import dev.quorate.core.BftClient;
import java.util.concurrent.CompletableFuture;

/** A client that can serve unrelated callers, whose calls have no order to keep. */
public interface SharedClient {
    /** Like {@link BftClient#read}, but a fast read neither waits for this client's unfinished writes, nor holds up later ones. */
    CompletableFuture<byte[]> readIndependently(byte[] operation);
}
