package dev.quorate.crypto;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/** A custodian whose answers a test decides. */
public final class ScriptedCustodian implements KeyCustodian {
    private static final List<UnaryOperator<byte[]>> SCRIPTS = new CopyOnWriteArrayList<>();

    static synchronized ExternalKey key(PublicKey key, Duration timeout, UnaryOperator<byte[]> script) {
        SCRIPTS.add(script);
        return new ExternalKey("scripted:" + (SCRIPTS.size() - 1), key.encoded(), timeout);
    }

    @Override
    public String name() {
        return "scripted";
    }

    @Override
    public Bytes publicKey(String location) {
        return Bytes.fromHex(location);
    }

    @Override
    public byte[] sign(String location, Bytes publicKey, byte[] message) {
        return SCRIPTS.get(Integer.parseInt(location)).apply(message);
    }
}
