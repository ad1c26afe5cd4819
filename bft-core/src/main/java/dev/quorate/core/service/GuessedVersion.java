package dev.quorate.core.service;

import dev.quorate.core.ConfigException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.crypto.files.DurableWrite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Marks the directory of a cluster that has got service version 0 only because its service could not be asked. */
public record GuessedVersion(Path folder) {
    private static final String TEXT = """
        Nobody has chosen this cluster's service version. Replicas do not start from here if their service has a later one.
        """;

    public void mark() throws IOException {
        DurableWrite.FOLDER_FILE.replace(file(), TEXT.getBytes(StandardCharsets.UTF_8));
    }

    /** Removes the mark if the guess was right, and throws a {@link ConfigException} otherwise. */
    public void confirm(Versions versions, ReplicatedService service) throws IOException {
        if (!Files.exists(file())) {
            return;
        }
        int newest = service.newestServiceVersion();
        if (versions.service() < newest) {
            throw new ConfigException("the cluster was created without its service, so it has service version "
                    + versions.service() + ", in which later additions have no effect. Create it again with"
                    + " --service-version " + newest + ". To keep its version, delete " + file());
        }
        Files.deleteIfExists(file());
    }

    private Path file() {
        return folder.resolve("service-version.guessed");
    }
}
