package dev.quorate.benchmark.compare;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.KeyCustodian;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Stands for a remote signer that takes 10 ms. Its keys follow from their locations, so they are not secret. */
public final class DelayedCustodian implements KeyCustodian {
    private static final long DELAY_MILLIS = 10;

    private final Map<String, Signer> signers = new ConcurrentHashMap<>();

    @Override
    public String name() {
        return "delayed";
    }

    @Override
    public Bytes publicKey(String location) {
        return signerAt(location).publicKey().encoded();
    }

    @Override
    public synchronized byte[] sign(String location, Bytes publicKey, byte[] message) throws IOException {
        try {
            Thread.sleep(DELAY_MILLIS);
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
        return signers.computeIfAbsent(location, DelayedCustodian::signerAt).sign(message);
    }

    private static Signer signerAt(String location) {
        try {
            return SignatureScheme.named(SignatureScheme.DEFAULT)
                    .signer(new PrivateKey(
                            SignatureScheme.DEFAULT,
                            Digest.sha256(location.getBytes(StandardCharsets.UTF_8))
                                    .toBytes()));
        } catch (InvalidKeyException e) {
            throw new IllegalStateException("any 32 bytes are a key", e);
        }
    }
}
