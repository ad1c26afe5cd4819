package dev.quorate.usig.tpm;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * How the provider reaches TPMs.
 *
 * @param environment names the TPM of a new USIG
 * @param patience how long to wait for a busy TPM
 */
record Tpms(Connection.Factory connections, Map<String, String> environment, Duration patience) {
    static Tpms ofThisMachine() {
        return new Tpms(ChannelConnection::open, System.getenv(), Duration.ofSeconds(30));
    }

    Tpm connect(Path device) throws IOException {
        return new Tpm(device, connections.open(device), patience);
    }

    /** Connects to the TPM that a USIG's directory names. */
    Tpm of(Path directory) throws IOException {
        return connect(DeviceFile.read(directory));
    }

    /** Like {@link #of}, but chooses a TPM if the directory names none. The choice is stored only if that TPM exists. */
    Tpm chooseFor(Path directory) throws IOException {
        if (!DeviceFile.exists(directory)) {
            Path device = DeviceFile.fallback(environment);
            connect(device).close();
            DeviceFile.write(directory, device);
        }
        return of(directory);
    }
}
