package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.UsigConfig;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.software.VouchingUsigProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.helpers.NOPLogger;

/** With which USIGs replicas may rejoin, if their kind can tell. */
class KnownUsigsTest {
    private static final ReplicaId ONE = new ReplicaId(0);
    private static final ReplicaId OTHER = new ReplicaId(1);

    @TempDir
    private Path folder;

    private final UsigProvider provider = new VouchingUsigProvider();
    private List<UsigIdentity> configured;

    @BeforeEach
    void make() throws IOException {
        configured = provider.initAll(List.of(context("0"), context("1")));
    }

    private UsigContext context(String name) {
        return new UsigContext(folder.resolve(name));
    }

    private KnownUsigs known(List<UsigIdentity> identities) throws IOException {
        return new KnownUsigs(
                provider,
                context("2"),
                new UsigConfig(provider.name(), Map.of(), identities),
                id -> List.of(),
                NOPLogger.NOP_LOGGER);
    }

    @Test
    void aReplicaRejoinsWithTheSuccessorOfItsOwnUsigOnly() throws IOException {
        KnownUsigs known = known(configured);
        UsigIdentity successor = provider.renew(context("0"), 1);
        assertThat(known.mayRejoinWith(ONE, successor)).isTrue();
        assertThat(known.mayRejoinWith(OTHER, successor)).isFalse();
        assertThat(known.mayRejoinWith(ONE, provider.init(context("self-made"), 1)))
                .isFalse();
    }

    @Test
    void c6OneRejoinCannotUseUpTheEpochsOfAUsig() throws IOException {
        KnownUsigs known = known(configured);
        assertThat(known.mayRejoinWith(ONE, provider.renew(context("0"), 1000))).isTrue();
        assertThat(known.mayRejoinWith(ONE, provider.renew(context("0"), UniqueIdentifier.MAX_EPOCH)))
                .isFalse();
    }

    /** Otherwise a replica could not read its store after an upgrade: such a REJOIN changes nothing. */
    @Test
    void oneThatIsNoNewerThanTheConfigurationNeedsNobodyToVouchForIt() throws IOException {
        UsigIdentity earlier = provider.init(context("earlier"), 2);
        KnownUsigs known = known(List.of(provider.renew(context("0"), 2), configured.get(1)));
        assertThat(known.mayRejoinWith(ONE, earlier)).isTrue();
        assertThat(known.mayRejoinWith(OTHER, earlier)).isFalse();
    }
}
