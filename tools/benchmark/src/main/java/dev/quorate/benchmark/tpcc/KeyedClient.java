package dev.quorate.benchmark.tpcc;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.runtime.ClientView;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Gives each write a new idempotency key. */
final class KeyedClient extends ClientView {
    private final BftClient writer;

    /** @param reader makes all other calls, and may be the writer */
    KeyedClient(BftClient writer, BftClient reader) {
        super(reader);
        this.writer = writer;
    }

    @Override
    public CompletableFuture<byte[]> invoke(byte[] operation) {
        return withNewKey().invoke(operation);
    }

    @Override
    public CompletableFuture<Receipt> invokeWithReceipt(byte[] operation) {
        return withNewKey().invokeWithReceipt(operation);
    }

    @Override
    public CompletableFuture<Receipt> readWithReceipt(byte[] operation) {
        return writer.readWithReceipt(operation);
    }

    private BftClient withNewKey() {
        return new CallKey(UUID.randomUUID().toString()).on(writer);
    }
}
