package dev.quorate.usig.isolated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.software.Ed25519UsigProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With which identities a replica may rejoin. None of this needs the USIG's process. */
class SuccessorTest {
    private static final int SIGNATURE_BYTES = 64;

    @TempDir
    private Path folder;

    private final IsolatedUsigProvider provider = new IsolatedUsigProvider();
    private UsigContext context;
    private UsigIdentity first;

    @BeforeEach
    void initialise() throws IOException {
        context = new UsigContext(folder.resolve("usig"));
        first = provider.init(context, 0);
    }

    private boolean mayFollow(UsigIdentity before, UsigIdentity now) {
        return provider.mayFollow(new UsigContext(folder.resolve("another replica's")), before, now);
    }

    private UsigIdentity of(String directory, long epoch) throws IOException {
        return provider.init(new UsigContext(folder.resolve(directory)), epoch);
    }

    private static UsigIdentity with(UsigIdentity identity, long epoch, Bytes key, Bytes attestation) {
        return new UsigIdentity(identity.provider(), epoch, key, attestation);
    }

    @Test
    void aKeyThatAReplicaMadeItselfMayNotFollow() throws IOException {
        UsigIdentity own = of("own", 1);
        UsigIdentity renewed = provider.renewHere(context, 1);
        UsigIdentity ownRenewed = provider.renewHere(new UsigContext(folder.resolve("own")), 2);
        assertThat(mayFollow(first, renewed)).isTrue();
        for (UsigIdentity before : new UsigIdentity[] {first, renewed}) {
            assertThat(mayFollow(before, own)).isFalse();
            assertThat(mayFollow(before, ownRenewed)).isFalse();
            assertThat(mayFollow(before, with(own, 2, own.key(), renewed.attestation())))
                    .isFalse();
        }
    }

    @Test
    void whatVouchesForOneIdentityVouchesForNoOther() throws IOException {
        UsigIdentity renewed = provider.renewHere(context, 1);
        assertThat(mayFollow(first, with(renewed, 2, renewed.key(), renewed.attestation())))
                .isFalse();
        assertThat(mayFollow(first, with(renewed, 1, first.key(), renewed.attestation())))
                .isFalse();
        assertThat(mayFollow(
                        first, new UsigIdentity(Ed25519UsigProvider.NAME, 1, renewed.key(), renewed.attestation())))
                .isFalse();
        byte[] attestation = renewed.attestation().toArray();
        for (int bit = 0; bit < attestation.length * Byte.SIZE; bit++) {
            byte[] damaged = attestation.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            UsigIdentity forged = with(renewed, 1, renewed.key(), Bytes.wrap(damaged));
            assertThat(mayFollow(first, forged)).as("bit %d", bit).isFalse();
        }
        for (int length = 0; length < 2 * attestation.length; length++) {
            if (length != attestation.length) {
                Bytes cut = Bytes.wrap(java.util.Arrays.copyOf(attestation, length));
                assertThat(mayFollow(first, with(renewed, 1, renewed.key(), cut)))
                        .as("%d bytes", length)
                        .isFalse();
            }
        }
    }

    /** A replica that was taken over may have any digest certified, also that of what the first key says for a new one. */
    @Test
    void noIdentifierOfTheUsigVouchesForAKey() throws IOException {
        UsigIdentity own = of("own", 1);
        byte[] statement = ByteBuffer.allocate(25 + Long.BYTES + own.key().length())
                .put("quorate-usig-successor-v1".getBytes(StandardCharsets.US_ASCII))
                .putLong(own.epoch())
                .put(own.key().toArray())
                .array();
        try (Usig usig = provider.openInner(context.directory())) {
            Bytes certificate = usig.createUi(Digest.sha256(statement)).certificate();
            assertThat(certificate.length()).isEqualTo(SIGNATURE_BYTES);
            byte[] attestation = ByteBuffer.allocate(Long.BYTES + first.key().length() + SIGNATURE_BYTES)
                    .putLong(0)
                    .put(first.key().toArray())
                    .put(certificate.toArray())
                    .array();
            assertThat(mayFollow(first, with(own, 1, own.key(), Bytes.wrap(attestation))))
                    .isFalse();
        }
    }

    /** Before there was anything that vouches, every epoch had a key of its own, and no other was kept. */
    @Test
    void aStateOfAnEarlierReleaseGoesOnFromTheKeyThatItHas() throws IOException {
        UsigContext old = new UsigContext(folder.resolve("old"));
        Ed25519UsigProvider earlier = new Ed25519UsigProvider();
        earlier.init(old, 0);
        UsigIdentity inner = earlier.renew(old, 3);
        UsigIdentity configured =
                new UsigIdentity(IsolatedUsigProvider.NAME, inner.epoch(), inner.key(), inner.attestation());
        try (Usig usig = provider.openInner(old.directory())) {
            assertThat(usig.identity()).isEqualTo(inner);
            assertThat(usig.createUi(CountingClient.message(1)).counter()).isEqualTo(1);
        }
        UsigIdentity renewed = provider.renewHere(old, 4);
        UsigIdentity again = provider.renewHere(old, 9);
        assertThat(mayFollow(configured, renewed)).isTrue();
        assertThat(mayFollow(configured, again)).isTrue();
        assertThat(mayFollow(renewed, again)).isTrue();
        try (var keys = Files.list(old.directory())) {
            assertThat(keys.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(".key")))
                    .containsExactlyInAnyOrder("usig-3.key", "usig-9.key");
        }
    }

    /** As after a loss of the directory: only an administrator can say that it is the replica's. */
    @Test
    void withoutItsFirstKeyAUsigStartsAgainAndMayNotFollow() throws IOException {
        UsigIdentity second = provider.renewHere(context, 1);
        Files.delete(context.directory().resolve("usig-0.key"));
        UsigIdentity lost = provider.renewHere(context, 2);
        assertThat(mayFollow(first, lost)).isFalse();
        assertThat(mayFollow(second, lost)).isFalse();
        try (Usig usig = provider.openInner(context.directory())) {
            assertThat(usig.identity().key()).isEqualTo(lost.key());
        }
        assertThat(mayFollow(lost, provider.renewHere(context, 3))).isTrue();
    }

    @Test
    void anIdentityThatNobodyVouchesForAsItSaysVerifiesNothing() throws IOException {
        UsigIdentity renewed = provider.renewHere(context, 1);
        assertThat(provider.verifier(context, renewed)).isNotNull();
        UsigIdentity own = of("own", 1);
        assertThatThrownBy(() -> provider.verifier(context, with(own, 1, own.key(), renewed.attestation())))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aReplicaNeverMakesTheKeyItselfButAnOperatorsCommandMay() throws IOException {
        UsigContext lost = new UsigContext(folder.resolve("lost"));

        assertThatThrownBy(() -> UsigProvider.renewOrInit(provider, context, 1)).hasMessageContaining("Start it first");
        assertThatThrownBy(() -> UsigProvider.renewOrInit(provider, lost, 1))
                .hasMessageContaining("A lost isolated USIG");

        assertThat(lost.directory()).doesNotExist();
        assertThat(mayFollow(first, provider.renewForChange(context, 1))).isTrue();
    }
}
