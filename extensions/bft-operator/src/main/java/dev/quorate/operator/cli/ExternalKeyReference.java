package dev.quorate.operator.cli;

import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.files.KeyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The argument of {@code --external}. */
public final class ExternalKeyReference {
    public static final String DESCRIPTION =
            "KEY is ssh-agent:SOCKET#NAME, where NAME is a comment or fingerprint from 'ssh-add -l', or PLUGIN:LOCATION.";

    private ExternalKeyReference() {}

    /** Returns the key that a file names, or empty if the file is missing, damaged or holds a secret. */
    public static Optional<ExternalKey> in(Path file) throws IOException {
        try {
            return Files.isReadable(file) ? ExternalKey.in(KeyFiles.read(file)) : Optional.empty();
        } catch (InvalidKeyException e) {
            return Optional.empty(); // Rotation is how a damaged key is replaced.
        }
    }

    /** Returns the key after it has passed a test. */
    public static ExternalKey find(String reference) {
        try {
            return ExternalKey.find(reference);
        } catch (InvalidKeyException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
    }
}
