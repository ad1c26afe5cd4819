package dev.quorate.core.backup;

import dev.quorate.crypto.Digest;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The length and the SHA-256 of the bytes that have passed so far. */
final class RunningDigest {
    private final MessageDigest sha256;
    private long length;

    RunningDigest() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    void add(byte[] bytes) {
        sha256.update(bytes);
        length += bytes.length;
    }

    long length() {
        return length;
    }

    Digest digest() {
        try {
            return Digest.of(((MessageDigest) sha256.clone()).digest());
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("backups need a provider whose SHA-256 can be cloned, as the JDK's can", e);
        }
    }
}
