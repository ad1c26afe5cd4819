package dev.quorate.usig.tpm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.testing.Swtpm;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a software TPM and a provider that uses it. */
abstract class OnSwtpm {
    static final Digest MESSAGE = Digest.sha256(new byte[] {1});

    @TempDir
    Path folder;

    Swtpm swtpm;
    Wiring wiring;
    TpmUsigProvider provider;

    @BeforeEach
    void startTpm() throws IOException {
        swtpm = Swtpm.start(folder.resolve("tpm"));
        wiring = new Wiring(swtpm.socket());
        provider = wiring.provider();
    }

    @AfterEach
    void stopTpm() throws IOException {
        if (swtpm != null) {
            swtpm.close();
        }
    }

    UsigContext context(String name) {
        return context(name, Mode.DURABLE);
    }

    UsigContext context(String name, Mode mode) {
        return new UsigContext(folder.resolve(name), Map.of("counter", mode.setting(), "maxUisPerSecond", "1000000"));
    }

    Usig open(UsigContext context) throws IOException {
        return provider.open(context, Optional.empty());
    }

    /** Opens a USIG for one identifier, and returns its counter. */
    long certify(UsigContext context) throws IOException {
        try (Usig usig = open(context)) {
            UniqueIdentifier ui = usig.createUi(MESSAGE);
            assertThat(provider.verifier(context, usig.identity()).verify(MESSAGE, ui))
                    .isTrue();
            return ui.counter();
        }
    }

    /** The names of all indices and persistent keys, by handle. */
    Map<Integer, Bytes> objects() throws IOException {
        Map<Integer, Bytes> objects = new TreeMap<>();
        try (Tpm tpm = wiring.tpm()) {
            for (int type : List.of(Spec.TPM_HT_NV_INDEX, Installer.FIRST_KEY >>> Spec.HR_SHIFT)) {
                for (int handle : tpm.handles(type)) {
                    objects.put(handle, Commands.nameAt(tpm, handle).orElseThrow());
                }
            }
        }
        return objects;
    }

    /** Defines an index as another program would. */
    static void defineForeign(Tpm tpm, int index, int size) throws IOException {
        int attributes = Spec.TPMA_NV_AUTHREAD | Spec.TPMA_NV_AUTHWRITE;
        Commands.nvDefineSpace(
                tpm,
                new Out()
                        .u32(index)
                        .u16(Spec.TPM_ALG_SHA256)
                        .u32(attributes)
                        .empty()
                        .u16(size)
                        .toArray());
    }
}
