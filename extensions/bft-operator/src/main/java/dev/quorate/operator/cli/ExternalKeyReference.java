package dev.quorate.operator.cli;

import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.InvalidKeyException;

/** The argument of {@code --external}. */
public final class ExternalKeyReference {
    public static final String DESCRIPTION =
            "KEY is ssh-agent:SOCKET#NAME, where NAME is a comment or fingerprint from 'ssh-add -l', or PLUGIN:LOCATION. Requires level 6.";

    private ExternalKeyReference() {}

    /** Returns the key after it has passed a test. */
    public static ExternalKey find(String reference) {
        try {
            return ExternalKey.find(reference);
        } catch (InvalidKeyException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
    }
}
