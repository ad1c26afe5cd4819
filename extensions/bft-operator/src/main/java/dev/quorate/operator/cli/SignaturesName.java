package dev.quorate.operator.cli;

import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.corretto.Ed25519Corretto;

/** By what everybody in a new cluster signs. */
public final class SignaturesName {
    public static final String DESCRIPTION = "The signature scheme: " + SignatureScheme.DEFAULT
            + " (default), which uses native code where available, or " + Ed25519Corretto.NAME
            + ", which always does, and needs Linux on x86-64 for every replica and client.";

    private SignaturesName() {}

    /** Returns the name, if there is such a scheme, and it runs on this machine. */
    public static String require(String name) {
        try {
            SignatureScheme.named(name);
        } catch (IllegalArgumentException e) {
            throw CliException.mistake("--signatures: " + e.getMessage(), e);
        }
        if (name.equals(Ed25519Corretto.NAME)) {
            Ed25519Corretto.obstacle().ifPresent(cause -> {
                throw CliException.mistake("--signatures " + name + " does not run on this machine: " + cause);
            });
        }
        return name;
    }
}
