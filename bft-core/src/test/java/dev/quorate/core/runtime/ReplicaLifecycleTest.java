package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.message.Handover;
import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica is started again with the configuration that it was started with first, whatever has changed since. */
class ReplicaLifecycleTest {
    private final ConfigAndKeys first = ConfigAndKeys.of(Protocol.MINBFT, 3, 1, Limits.defaults());
    private final EndedEpochs epochs = new EndedEpochs(first);
    private final TestUsigs.Counter usig = TestUsigs.of(1);

    @TempDir
    private Path directory;

    private ReplicaLifecycle start(boolean bootstrap) throws IOException {
        return start(first.config(), bootstrap);
    }

    private ReplicaLifecycle start(ClusterConfig given, boolean bootstrap) throws IOException {
        return new TestPlatform(usig).open(given, first.replica(1), FileStore.in(directory), bootstrap);
    }

    /** @param hasLostStore whether the replica still cannot take part */
    private static void end(ReplicaLifecycle replica, Verified<Handover> how, boolean hasLostStore) throws IOException {
        assertThat(replica.nextEpoch(EndedEpochs.end(how, List.of(), hasLostStore)))
                .isTrue();
    }

    private void loseCounter() {
        usig.renew(usig.identity().epoch() + 1);
    }

    private void requireNow(ReplicaLifecycle replica) {
        ClusterConfig now = epochs.now().config();
        assertThat(replica.current().membership().config().epoch()).isEqualTo(now.epoch());
        assertThat(replica.current().membership().config()).isEqualTo(now);
    }

    @Test
    void onlyTheCoreBelongsToAnEpoch() throws IOException {
        try (ReplicaLifecycle replica = start(true)) {
            ReplicaCore before = replica.current().core();
            end(replica, epochs.change(3), false);

            assertThat(replica.current().core().protocol()).isNotSameAs(before.protocol());
            assertThat(replica.current().core().service()).isSameAs(before.service());
        }
    }

    @Test
    @DisplayName("R3: after a restart it is in the epoch in which it was, whether that came by a change or a renewal")
    void r3ItNeverComesBackToAnEarlierEpoch() throws IOException {
        start(true).close();
        for (boolean isChange : new boolean[] {false, false, true, false, true, true, false}) {
            try (ReplicaLifecycle replica = start(false)) {
                int depth = epochs.now().config().limits().get(Limit.PIPELINE_DEPTH) + 1;
                end(replica, isChange ? epochs.change(depth) : epochs.renew(), false);
                requireNow(replica);
            }
            try (ReplicaLifecycle replica = start(false)) {
                requireNow(replica);
            }
        }
    }

    @Test
    void neitherDoesOneThatHasForgottenWhatItSaid() throws IOException {
        try (ReplicaLifecycle replica = start(true)) {
            end(replica, epochs.change(3), false);
            end(replica, epochs.renew(), false);
        }
        loseCounter();
        try (ReplicaLifecycle replica = start(false)) {
            requireNow(replica);
        }
        try (ReplicaLifecycle replica = start(false)) {
            requireNow(replica);
        }
    }

    @Test
    void aConfigurationThatIsNewerThanTheStoreCounts() throws IOException {
        try (ReplicaLifecycle replica = start(true)) {
            end(replica, epochs.renew(), false);
        }
        epochs.change(3);
        epochs.renew();

        try (ReplicaLifecycle replica = start(epochs.now().config(), false)) {
            requireNow(replica);
        }
        try (ReplicaLifecycle replica = start(false)) {
            requireNow(replica);
        }
    }

    @Test
    void whatItTellsOthersAboutEndedEpochsSurvivesEverythingButTheStore() throws IOException {
        Bytes first = epochs.word();
        Verified<Handover> renewal = epochs.renew();
        Bytes second = epochs.word();
        Verified<Handover> change = epochs.change(3);
        try (ReplicaLifecycle replica = start(true)) {
            end(replica, renewal, false);
            end(replica, change, false);
        }
        for (boolean forgets : new boolean[] {false, true, false}) {
            if (forgets) {
                loseCounter();
            }
            try (ReplicaLifecycle replica = start(false)) {
                assertThat(replica.membership().handovers().endOf(first).map(Handovers.Ended::frame))
                        .contains(renewal.frame());
                assertThat(replica.membership().handovers().endOf(second).map(Handovers.Ended::frame))
                        .contains(change.frame());
            }
        }
    }

    @Test
    @DisplayName("C6: who has forgotten takes part again in the epoch that began for its sake, also after a restart")
    void c6ItTakesPartAfterTheEpochThatEndedForIt() throws IOException {
        try (ReplicaLifecycle replica = start(false)) {
            assertThat(replica.takeFirstEvent().hasLostStore()).isTrue();
            end(replica, epochs.renew(), true); // For another one's sake.
            assertThat(replica.takeFirstEvent().hasLostStore()).isTrue();
        }
        try (ReplicaLifecycle replica = start(false)) {
            assertThat(replica.condition()).isEqualTo(Condition.REJOINING);
            end(replica, epochs.renew(), false);
            assertThat(replica.takeFirstEvent().hasLostStore()).isFalse();
        }
        try (ReplicaLifecycle replica = start(false)) {
            assertThat(replica.condition()).isEqualTo(Condition.INTACT);
            assertThat(replica.takeFirstEvent().hasLostStore()).isFalse();
        }
    }

    /** Else it would not know that it was there, and say something else in it. */
    @Test
    void aStoreThatIsLostInTheNewEpochIsLost() throws IOException {
        try (ReplicaLifecycle replica = start(false)) {
            end(replica, epochs.renew(), false);
        }
        loseCounter();
        try (ReplicaLifecycle replica = start(false)) {
            assertThat(replica.takeFirstEvent().hasLostStore()).isTrue();
        }
        try (ReplicaLifecycle replica = start(false)) {
            assertThat(replica.takeFirstEvent().hasLostStore()).isTrue();
        }
    }
}
