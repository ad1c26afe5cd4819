package dev.quorate.usig.tpm;

import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;

/** The one-line text file that names a USIG's TPM. A relative path in it starts at the USIG's directory. */
final class DeviceFile {
    static final String NAME = "device";
    static final String VARIABLE = "QUORATE_TPM";

    private static final String DEFAULT = "/dev/tpmrm0";
    private static final int MAX_BYTES = 4096;

    private DeviceFile() {}

    /** The TPM of a new USIG whose directory names none. */
    static Path fallback(Map<String, String> environment) {
        String named = environment.getOrDefault(VARIABLE, "").strip();
        return Path.of(named.isEmpty() ? DEFAULT : named).toAbsolutePath();
    }

    static boolean exists(Path directory) throws IOException {
        return PrivateFiles.exists(directory.resolve(NAME));
    }

    static Path read(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        String line = exists(directory)
                ? TextFiles.readWithPlainSpaces(file, MAX_BYTES).strip()
                : "";
        try {
            if (line.lines().count() == 1) {
                return directory.resolve(line);
            }
        } catch (InvalidPathException e) {
            // Reported below.
        }
        throw new UsigStateException(
                UsigStateException.Reason.UNREACHABLE,
                file + " names no TPM. Write the TPM's path into it as its only line, such as " + DEFAULT);
    }

    static void write(Path directory, Path device) throws IOException {
        PrivateFiles.replace(directory.resolve(NAME), (device + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
