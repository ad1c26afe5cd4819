package dev.quorate.core.runtime;

import static dev.quorate.core.runtime.RealUsigs.accepts;
import static dev.quorate.core.runtime.RealUsigs.certify;
import static dev.quorate.core.runtime.RealUsigs.drafts;
import static dev.quorate.core.runtime.RealUsigs.persist;
import static dev.quorate.core.runtime.RealUsigs.recovered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Store and USIG fit together after every start: no counter is used twice, and none is left without its message. */
class OwnUsigTest {
    private static final int MORE_THAN_UNCONFIRMED = 1100;

    @TempDir
    private Path directory;

    @Test
    void theProviderLearnsTheClusterAndTheReplica() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "synced");
        List<UsigContext> contexts = new ArrayList<>();
        InvocationHandler recorder = (proxy, method, arguments) -> {
            contexts.add((UsigContext) arguments[0]);
            return method.invoke(UsigProvider.named("ed25519"), arguments);
        };

        cluster.openOn(new Platform() {
                    @Override
                    public UsigProvider usigProvider(String name) {
                        return (UsigProvider) Proxy.newProxyInstance(
                                getClass().getClassLoader(), new Class<?>[] {UsigProvider.class}, recorder);
                    }
                })
                .close();

        assertThat(contexts)
                .containsOnly(new UsigContext(cluster.usigDirectory(0), Map.of("counter", "synced"))
                        .forReplica(cluster.config.clusterId(), 0));
    }

    // --- a counter that survives crashes

    @Test
    void c2WhatWasCertifiedAndNotStoredIsMadeOfItsDraft() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "synced");
        List<Bytes> sent = new ArrayList<>();
        try (ReplicaLifecycle replica = cluster.open()) {
            assertThat(replica.current().core().sealer().counter().orElseThrow().needsDrafts())
                    .isTrue();
            persist(replica, 0, drafts(replica, 1, 4));
            sent.addAll(certify(replica, 1, 1));
            persist(replica, 0, sent);
            sent.addAll(certify(replica, 2, 3));
        }

        for (int restart = 0; restart < 2; restart++) {
            try (ReplicaLifecycle replica = cluster.open()) {
                assertThat(recovered(replica))
                        .as("the fourth draft has no UI, and is no message")
                        .isEqualTo(sent);
            }
        }
    }

    @Test
    void soItIsWhenTheReplicaStartsInALaterEpoch() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "synced");
        try (ReplicaLifecycle replica = cluster.open()) {
            persist(replica, 0, drafts(replica, 1, 3));
            persist(replica, 0, certify(replica, 1, 2));
            certify(replica, 3, 3);
        }
        cluster.rejoined(1, cluster.renew(1, 1), false);

        for (int restart = 0; restart < 2; restart++) {
            try (ReplicaLifecycle replica = cluster.open()) {
                assertThat(replica.takeFirstEvent().records())
                        .allMatch(record -> record.message() instanceof MinPast)
                        .extracting(record -> record.ui().counter())
                        .containsExactly(1L, 2L, 3L);
            }
        }
    }

    @Test
    void whatIsStoredIsConfirmedSoTheUsigNeverFillsUp() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "synced");
        try (ReplicaLifecycle replica = cluster.open()) {
            Sealer sealer = replica.current().core().sealer();
            for (int view = 1; view <= MORE_THAN_UNCONFIRMED; view++) {
                MinViewChange message = new MinViewChange(replica.membership().self(), new View(view));
                UniqueIdentifier ui = replica.certify(new Effect.Certify(sealer.toCertify(message)));
                persist(replica, 0, List.of(sealer.seal(message, ui).frame()));
            }

            assertThat(replica.usigMeter().uis()).isEqualTo(MORE_THAN_UNCONFIRMED);
        }
    }

    @Test
    void aUiWhoseAnswerIsOnTheWayIsNotNotedInTheLog() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "log");
        try (ReplicaLifecycle replica = cluster.open()) {
            persist(replica, 0, certify(replica, 1, 2));
            replica.certify(new Effect.Certify(Digest.sha256()));
            persist(replica, 0, List.of());
            replica.discard(new Effect.Discard(SequenceNumber.ZERO));
        }

        try (ReplicaLifecycle replica = cluster.open()) {
            assertThat(replica.current().core().sealer().counter().orElseThrow().lastSealed())
                    .isEqualTo(2);
        }
    }

    @Test
    void u4ACounterThatIsBehindTheLogWasRolledBack() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "synced");
        cluster.append(new LogEntry.Cell(
                "usig", Bytes.wrap(ByteBuffer.allocate(16).putLong(0).putLong(7).array())));

        assertThatThrownBy(cluster::open)
                .isInstanceOfSatisfying(
                        UsigStateException.class,
                        e -> assertThat(e.reason()).isEqualTo(UsigStateException.Reason.ROLLED_BACK));
    }

    /** The operator has said bootstrap, although the disk was lost. */
    @Test
    void aUsedCounterBesideAnEmptyStoreIsNoFirstStart() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "synced");
        try (ReplicaLifecycle replica = cluster.open(Optional.empty(), true)) {
            assertThat(replica.takeFirstEvent().first()).isTrue();
            certify(replica, 1, 1);
        }

        for (int restart = 0; restart < 2; restart++) {
            try (ReplicaLifecycle replica = cluster.open()) {
                assertThat(replica.takeFirstEvent().hasLostStore()).isTrue();
            }
        }
    }

    // --- a counter in the log

    @Test
    void aCounterInTheLogGoesOnWhereTheLogEnds() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "log");
        for (int run = 0; run < 3; run++) {
            try (ReplicaLifecycle replica = cluster.open()) {
                assertThat(replica.current()
                                .core()
                                .sealer()
                                .counter()
                                .orElseThrow()
                                .needsDrafts())
                        .isFalse();
                persist(replica, run, certify(replica, 2 * run + 1, 2 * run + 2));
            }
        }
    }

    @Test
    void aCounterInTheLogGoesOnThereAlsoWithANewerConfiguration() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "log");
        try (ReplicaLifecycle replica = cluster.open()) {
            persist(replica, 1, certify(replica, 1, 3));
        }
        cluster.rejoined(1, cluster.renew(1, 1), false);

        try (ReplicaLifecycle replica = cluster.open()) {
            certify(replica, 4, 4);
        }
    }

    @Test
    void d5AnIdentifierThatWasNotKeptNeverExisted() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "log");
        for (int run = 0; run < 2; run++) {
            try (ReplicaLifecycle replica = cluster.open()) {
                certify(replica, 1, 1);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void theCounterOutlivesTheRecordsThatShowedItButOnlyThose(int level) throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "log");
        cluster.config = cluster.config.withVersions(new Versions(level, 0));
        try (ReplicaLifecycle replica = cluster.open()) {
            persist(replica, 1, certify(replica, 1, 3));
            certify(replica, 4, 4);
            replica.discard(new Effect.Discard(new SequenceNumber(2)));
        }

        try (ReplicaLifecycle replica = cluster.open()) {
            assertThat(recovered(replica)).isEmpty();
            certify(replica, 4, 4);
        }
    }

    @Test
    void d7ACounterWhoseLogIsGoneIsNotTakenForANewOne() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "log");
        try (ReplicaLifecycle replica = cluster.open()) {
            persist(replica, 1, certify(replica, 1, 3));
        }

        assertThatThrownBy(() -> cluster.open(Optional.of(FileStore.in(directory.resolve("another"))), true))
                .isInstanceOfSatisfying(
                        UsigStateException.class,
                        e -> assertThat(e.reason()).isEqualTo(UsigStateException.Reason.LOG_LOST));
    }

    @Test
    void aCounterInALogThatIsNotSyncedIsRefusedAndNothingIsForgotten() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "log");
        assertThatThrownBy(() -> cluster.open(Optional.empty(), true))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("storage(...)");
        try (ReplicaLifecycle replica = cluster.open()) {
            persist(replica, 1, certify(replica, 1, 1));
        }

        for (Durability other : List.of(Durability.ASYNC, Durability.MEMORY)) {
            assertThatThrownBy(() -> cluster.open(Optional.of(FileStore.in(directory.resolve("store"), other)), true))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContainingAll("synced", other.name().toLowerCase(Locale.ROOT));
        }
        try (ReplicaLifecycle replica = cluster.open()) {
            assertThat(replica.condition()).isEqualTo(Condition.INTACT);
            certify(replica, 2, 2);
        }
    }

    // --- generations

    @Test
    void aVolatileCounterIsLostWithEveryStop() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "volatile");
        try (ReplicaLifecycle replica = cluster.open()) {
            persist(replica, 1, certify(replica, 1, 3));
        }

        try (ReplicaLifecycle replica = cluster.open()) {
            Event.Recovered first = replica.takeFirstEvent();
            assertThat(first.hasLostStore()).isTrue();
            assertThat(first.records()).isEmpty();
        }
    }

    @Test
    void aReplicaMayHaveToRejoinManyTimes() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "synced");
        cluster.renew(0, 100); // Without its store, the replica does not know of that.

        try (ReplicaLifecycle replica = cluster.open(Optional.of(cluster.store()), false)) {
            assertThat(replica.renew(new Effect.RenewUsig(1)).identity().epoch())
                    .isEqualTo(101);
        }
    }

    /** The epoch may end for another replica, while this one has made a USIG to rejoin with. */
    @ParameterizedTest
    @ValueSource(strings = {"synced", "log"})
    void aNewUsigThatTheNextEpochDoesNotKnowIsRenewedAgain(String counter) throws IOException {
        RealUsigs cluster = new RealUsigs(directory, counter);
        try (ReplicaLifecycle replica = cluster.open(Optional.of(cluster.store()), false)) {
            assertThat(replica.renew(new Effect.RenewUsig(1)).identity().epoch())
                    .isEqualTo(1);
            replica.nextEpoch(cluster.rejoined(1, cluster.renew(1, 1), true));
            UsigIdentity next = replica.renew(new Effect.RenewUsig(1)).identity();
            assertThat(next.epoch()).isEqualTo(2);
            replica.nextEpoch(cluster.rejoined(0, next, false));
            persist(replica, 500, certify(replica, 1, 3));
        }

        try (ReplicaLifecycle replica = cluster.open()) {
            certify(replica, 4, 4);
        }
    }

    /** The replica is down when the cluster returns to MinBFT, and is started with the new configuration. */
    @Test
    void aNewUsigAfterPbftDoesNotTakeOverTheCounterOfTheOldOne() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "log", 4);
        try (ReplicaLifecycle replica = cluster.open()) {
            persist(replica, 1, certify(replica, 1, 3));
            replica.discard(new Effect.Discard(new SequenceNumber(2)));
            replica.nextEpoch(cluster.changed(ClusterChange.of(cluster.config).toPbft()));
        }
        cluster.changed(cluster.toMinBftWithNewUsigs());

        try (ReplicaLifecycle replica = cluster.open()) {
            certify(replica, 1, 1);
        }
    }

    /** The replica was down while the cluster changed to PBFT, and learns that from its file. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStartWithPbftForgetsTheCounter(boolean acceptChangedResults) throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "log", 4);
        try (ReplicaLifecycle replica = cluster.open()) {
            persist(replica, 1, certify(replica, 1, 3));
            replica.discard(new Effect.Discard(new SequenceNumber(2)));
        }
        cluster.changed(ClusterChange.of(cluster.config).toPbft());
        cluster.openAccepting(acceptChangedResults).close();
        cluster.changed(cluster.toMinBftWithNewUsigs());

        try (ReplicaLifecycle replica = cluster.open()) {
            certify(replica, 1, 1);
        }
    }

    @Test
    void inTheNextEpochTheUsigsOfItsConfigurationCount() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "synced");
        ClusterConfig first = cluster.config;
        try (ReplicaLifecycle replica = cluster.open()) {
            assertThat(accepts(replica, cluster.sentBy(1, first))).isTrue();
            Effect.EndEpoch end = cluster.rejoined(2, cluster.renew(2, 1), false);
            assertThat(accepts(replica, cluster.sentBy(2, first))).isFalse();

            replica.nextEpoch(end);

            assertThat(accepts(replica, cluster.sentBy(2, cluster.config))).isTrue();
            cluster.renew(2, 2);
            assertThat(accepts(replica, cluster.sentBy(2, cluster.config))).isFalse();
        }
    }

    /** Otherwise one faulty replica could stop all others by rejoining. */
    @Test
    void aUsigThatIsNotValidCountsNowhereAndStopsNobody() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "synced");
        try (ReplicaLifecycle replica = cluster.open()) {
            cluster.renew(1, 1);
            UsigIdentity invalid = new UsigIdentity("ed25519", 1, Bytes.wrap(new byte[1]), Bytes.EMPTY);

            replica.nextEpoch(cluster.rejoined(1, invalid, false));

            assertThat(accepts(replica, cluster.sentBy(1, cluster.config))).isFalse();
            certify(replica, 1, 3);
        }
    }

    @Test
    void whatDoesNotFitIsRefusedAndTheUsigIsFreeAgain() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "synced");
        ClusterConfig right = cluster.config;
        List<UsigIdentity> made = right.usig().orElseThrow().identities();
        assertThatThrownBy(() -> cluster.openWithUsigOf(1))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(cluster.usigDirectory(1).toString(), "replica 0");

        cluster.config = right.withUsigs(new UsigConfig(
                "other",
                Map.of(),
                made.stream()
                        .map(usig -> new UsigIdentity("other", 0, usig.key(), usig.attestation()))
                        .toList()));
        assertThatThrownBy(cluster::open)
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("'other'", "ed25519", "hmac");

        cluster.config = right.withUsigs(new UsigConfig("ed25519", Map.of("x", "y"), made));
        assertThatThrownBy(cluster::open)
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("usig", "'x'", "counter");

        cluster.config = right;
        try (ReplicaLifecycle replica = cluster.open()) {
            assertThat(replica.takeFirstEvent().first()).isTrue();
            certify(replica, 1, 1);
        }
    }
}
