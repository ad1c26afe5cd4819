package dev.quorate.core;

import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import java.util.ArrayList;
import java.util.List;

/** Passes for an external key, and records the length of everything that it signs. */
public final class RecordingSigner implements Signer {
    private final Signer signer;
    private final List<Integer> lengths = new ArrayList<>();

    public RecordingSigner(Identity identity) {
        try {
            signer = SignatureScheme.named(SignatureScheme.DEFAULT).signer(identity.key());
        } catch (InvalidKeyException e) {
            throw new AssertionError(e);
        }
    }

    public List<Integer> lengths() {
        return List.copyOf(lengths);
    }

    @Override
    public PublicKey publicKey() {
        return signer.publicKey();
    }

    @Override
    public byte[] sign(byte[] message) {
        lengths.add(message.length);
        return signer.sign(message);
    }

    @Override
    public boolean isExternal() {
        return true;
    }
}
