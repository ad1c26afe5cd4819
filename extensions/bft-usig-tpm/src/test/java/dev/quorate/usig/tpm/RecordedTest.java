package dev.quorate.usig.tpm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigVerifier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Reads USIG directories that were recorded from swtpm, and verifies their certificates. Needs no TPM. Each USIG is in epoch 7,
 * has certified three messages, and has the first confirmed. Never record the samples again: they pin version 1 of the formats.
 */
class RecordedTest {
    private final TpmUsigProvider provider = new TpmUsigProvider();

    @TempDir
    private Path folder;

    private UsigContext context;
    private UsigIdentity identity;
    private UsigVerifier verifier;
    private List<IssuedUi> issued;

    @BeforeEach
    void loadDurable() throws IOException {
        load(Mode.DURABLE);
    }

    private void load(Mode mode) throws IOException {
        Path directory = Files.createDirectories(folder.resolve(mode.setting()));
        for (String name : List.of("tpm-state", "tpm-journal")) {
            try (InputStream sample = getClass().getResourceAsStream("/format-1/" + mode.setting() + "/" + name)) {
                Files.write(directory.resolve(name), sample.readAllBytes());
            }
        }
        context = new UsigContext(directory, Map.of("counter", mode.setting()));
        TpmIdentity stored = State.require(directory).identity();
        identity = stored.encode();
        verifier = provider.verifier(context, identity);
        issued = UnconfirmedUis.read(directory, stored).unconfirmed();
    }

    private static Digest message(long counter) {
        return Digest.sha256(new byte[] {(byte) counter});
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void theSamplesAreReadVerifiedAndWrittenAlike(Mode mode) throws IOException {
        load(mode);
        assertThat(identity.epoch()).isEqualTo(7);
        assertThat(issued).extracting(each -> each.ui().counter()).containsExactly(2L, 3L);
        assertThat(issued).allMatch(each -> verifier.verify(message(each.ui().counter()), each.ui()));

        State state = State.require(context.directory());
        state.write(folder);
        UnconfirmedUis.read(context.directory(), state.identity()).write(folder, state.identity());
        for (String name : List.of("tpm-state", "tpm-journal")) {
            assertThat(folder.resolve(name))
                    .hasSameBinaryContentAs(context.directory().resolve(name));
        }
    }

    @Test
    void aCertificateFitsOneMessageCounterAndEpoch() {
        Bytes certificate = issued.get(0).ui().certificate();
        assertThat(verifier.verify(message(3), new UniqueIdentifier(7, 2, certificate)))
                .isFalse();
        assertThat(verifier.verify(message(2), new UniqueIdentifier(8, 2, certificate)))
                .isFalse();
        for (long counter : new long[] {1, 3, 4, UniqueIdentifier.MAX_COUNTER, Long.MAX_VALUE}) {
            assertThat(verifier.verify(message(2), new UniqueIdentifier(7, counter, certificate)))
                    .isFalse();
        }
    }

    @Test
    void malformedCertificatesAreRefused() {
        byte[] whole = issued.get(0).ui().certificate().toArray();
        List<byte[]> malformed = new ArrayList<>();
        for (int at = 0; at < whole.length; at++) {
            malformed.add(Arrays.copyOf(whole, at));
            malformed.add(with(whole, at, whole[at] ^ (1 << (at % Byte.SIZE))));
        }
        malformed.add(Arrays.copyOf(whole, whole.length + 1));
        for (byte fill : new byte[] {0, -1}) {
            byte[] outOfRange = whole.clone();
            Arrays.fill(outOfRange, whole.length - 2 * SigningKey.NUMBER_BYTES, whole.length, fill);
            malformed.add(outOfRange);
        }
        assertThat(malformed)
                .noneMatch(bytes -> verifier.verify(message(2), new UniqueIdentifier(7, 2, Bytes.wrap(bytes))));
    }

    @Test
    void malformedIdentitiesAreRefusedAndMayNotFollow() {
        byte[] key = identity.key().toArray();
        int handle = 2 + SigningKey.POINT_BYTES;
        List<byte[]> malformed = List.of(
                with(key, 0, 2), // version
                with(key, 1, 2), // no mode
                with(key, 1, Mode.ORDERLY.code()),
                with(key, 2, key[2] ^ 1), // off the curve
                with(key, handle, 0x11), // an external index
                ByteBuffer.wrap(key.clone()).putInt(handle, 0x01FFFFFE).array(), // a slot beyond the range
                Arrays.copyOf(key, key.length - 1),
                Arrays.copyOf(key, key.length + 1));
        for (byte[] bytes : malformed) {
            UsigIdentity other = new UsigIdentity("tpm", 8, Bytes.wrap(bytes), Bytes.EMPTY);
            assertThatThrownBy(() -> provider.verifier(context, other)).isInstanceOf(IllegalArgumentException.class);
            assertThat(provider.mayFollow(context, identity, other)).isFalse();
        }
    }

    @Test
    void otherHandlesAndAnyBaseMayFollow() {
        Layout moved = new Layout(TpmIdentity.of(identity).layout().key(), Mode.DURABLE, 0x01000000);
        assertThat(provider.mayFollow(context, identity, new TpmIdentity(8, moved, -1).encode()))
                .isTrue();
    }

    @Test
    void aFileOfALaterVersionIsNotMistakenForDamage() throws IOException {
        Out later = new Out().u32(State.FILE.magic()).u8(2);
        Files.write(folder.resolve("tpm-state"), later.bytes(later.sha256()).toArray());
        assertThatThrownBy(() -> State.read(folder)).hasMessageContaining("Upgrade Quorate");
    }

    @ParameterizedTest
    @CsvSource({
        "counter,synced",
        "maxUisPerSecond,0",
        "maxUisPerSecond,-1",
        "maxUisPerSecond,NaN",
        "maxUisPerSecond,'0,5'"
    })
    void anInvalidSettingIsNamed(String name, String value) {
        assertThatThrownBy(() -> provider.verifier(new UsigContext(folder, Map.of(name, value)), identity))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(name, "must be", value);
    }

    @Test
    void theDefaultsAreThoseOfTheDocumentation() {
        assertThat(Settings.of(new UsigContext(folder)))
                .isEqualTo(new Settings(Mode.DURABLE, Duration.ofMillis(100), 500_000, 5, 5000));
        assertThat(DeviceFile.fallback(Map.of())).hasToString("/dev/tpmrm0");
    }

    private static byte[] with(byte[] bytes, int at, int value) {
        byte[] changed = bytes.clone();
        changed[at] = (byte) value;
        return changed;
    }
}
