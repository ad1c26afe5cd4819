package dev.quorate.transport;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.KeyCustodian;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A signer in this process, in which a test can hold either TLS handshakes or the protocol's messages. */
public final class GatedCustodian implements KeyCustodian {
    private static final Map<String, Key> KEYS = new ConcurrentHashMap<>();
    private static final AtomicInteger LOCATIONS = new AtomicInteger();

    static final class Gate {
        final AtomicInteger inside = new AtomicInteger();
        final AtomicInteger mostInside = new AtomicInteger();
        private volatile CompletableFuture<Void> opened = CompletableFuture.completedFuture(null);

        void shut() {
            opened = new CompletableFuture<>();
        }

        void open() {
            opened.complete(null);
        }

        private void pass() {
            mostInside.accumulateAndGet(inside.incrementAndGet(), Math::max);
            opened.join();
            inside.decrementAndGet();
        }
    }

    record Key(ExternalKey external, Signer signer, Gate handshakes, Gate messages) implements AutoCloseable {
        @Override
        public void close() {
            handshakes.open();
            messages.open();
        }
    }

    /** The key's deadline is longer than any test. */
    static Key take(PrivateKey secret) throws InvalidKeyException {
        Signer signer = SignatureScheme.named(secret.scheme()).signer(secret);
        String location = String.valueOf(LOCATIONS.incrementAndGet());
        ExternalKey external =
                new ExternalKey("gated:" + location, signer.publicKey().encoded(), Duration.ofMinutes(10));
        KEYS.put(location, new Key(external, signer, new Gate(), new Gate()));
        return KEYS.get(location);
    }

    @Override
    public String name() {
        return "gated";
    }

    @Override
    public Bytes publicKey(String location) {
        return KEYS.get(location).external().publicKey();
    }

    @Override
    public byte[] sign(String location, Bytes publicKey, byte[] message) {
        Key key = KEYS.get(location);
        if (message[0] == ' ') { // RFC 8446, section 4.4.3
            key.handshakes().pass();
        } else if (message.length > "quorate-probe\0".length()) {
            key.messages().pass();
        }
        return key.signer().sign(message);
    }
}
