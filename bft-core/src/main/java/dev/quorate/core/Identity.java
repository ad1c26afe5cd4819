package dev.quorate.core;

import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.files.KeyFiles;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The private key of a replica or a client. The matching id is in the {@link ClusterConfig}.
 *
 * @param key the secret; never shown when printed
 */
public record Identity(PrivateKey key) {
    /**
     * Reads a PEM file.
     *
     * @throws ConfigException if there is no such file, or it holds no usable key, or anyone but its owner may read it
     */
    public static Identity load(Path file) throws IOException {
        if (!PrivateFiles.exists(file)) {
            throw new ConfigException("there is no key file " + file);
        }
        if (KeyFiles.isExposed(file)) {
            throw new ConfigException(file + " is readable by other users. Run: chmod 600 " + PrivateFiles.quote(file)
                    + " (if it is a mounted secret, mount it with mode 0440)");
        }
        try {
            return new Identity(KeyFiles.read(file));
        } catch (InvalidKeyException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }
}
