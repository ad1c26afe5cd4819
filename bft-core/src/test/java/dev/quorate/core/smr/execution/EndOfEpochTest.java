package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Result.Outcome;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigIdentity;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** An epoch ends for replicas that rejoin, for a change by administrators, or for both. K = 4, L = 8. */
class EndOfEpochTest {
    private final ConfigAndKeys keys = ConfigAndKeys.of(
            Protocol.PBFT,
            4,
            1,
            Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8));
    private final ClusterConfig plan =
            ClusterChange.of(keys.config()).limit(Limit.PIPELINE_DEPTH, 3).next();
    private final Replicated first = new Replicated(keys, keys.config());

    /** The same change, whatever epoch it is signed and executed in. */
    private Outcome change(Replicated in, long at) {
        Versions versions = in.config.versions();
        SignedChange signed = SignedChange.of(
                keys.at(versions).config(),
                plan.withVersions(versions),
                List.of(keys.replica(0), keys.replica(1), keys.replica(2)));
        return in.end.execute(signed.encode(), new SequenceNumber(at)).outcome();
    }

    private static void assertEndsAt(long expected, Replicated epoch) {
        assertThat(epoch.end.at()).isEqualTo(new SequenceNumber(expected));
    }

    @Test
    @DisplayName("C6 for a replica that rejoins the cluster goes on with the same configuration")
    void c6OneReplicaRejoins() {
        first.rejoin(3, 2);

        assertEndsAt(4, first);
        ClusterConfig next = first.next().config;
        assertThat(next.epoch().number()).isZero();
        assertThat(next.epoch().renewals()).isEqualTo(1);
        assertThat(next.limits()).isEqualTo(keys.config().limits());
        assertThat(next.replicas()).isEqualTo(keys.config().replicas());
    }

    @Test
    @DisplayName("C6 those who rejoin in one epoch take part again in the same next one")
    void c6SeveralRejoinTogether() {
        first.rejoin(3, 2);
        first.rejoin(1, 3);

        assertEndsAt(4, first);
        assertThat(first.renewal().nonces())
                .isEqualTo(new TreeMap<>(
                        Map.of(new ReplicaId(1), Replicated.nonce(3), new ReplicaId(3), Replicated.nonce(2))));
        assertThat(first.next().config.epoch().renewals()).isEqualTo(1);
    }

    @Test
    @DisplayName(
            "C6 only the first REJOIN of a replica counts in an epoch: what an earlier life said, and then a later one")
    void c6TheSecondOfOneReplicaDoesNotCount() {
        first.rejoin(3, 1);
        first.rejoin(3, 2);
        assertThat(first.renewal().nonces()).containsOnly(Map.entry(new ReplicaId(3), Replicated.nonce(1)));
    }

    @Test
    @DisplayName("R2 a change by administrators takes the place of a renewal, which has to be asked for anew")
    void r2AChangeWhileSomebodyRejoins() {
        first.rejoin(3, 1);
        assertThat(change(first, 2)).isEqualTo(Outcome.OK);
        first.rejoin(1, 3);
        assertThat(change(first, 4)).isEqualTo(Outcome.REFUSED);

        assertEndsAt(4, first);
        Replicated next = first.next();
        assertThat(next.config.epoch().number()).isEqualTo(1);
        assertThat(next.config.epoch().renewals()).isZero();
        assertThat(next.config.limits()).isEqualTo(plan.limits());
        next.rejoin(1, 5);
        assertEndsAt(8, next);
    }

    /** Otherwise a faulty replica could hold up every change by rejoining, its own removal included. */
    @Test
    @DisplayName("R2 a change does not wait for a renewal that is far away")
    void r2AChangeBeforeADistantRenewalBelowLevel3() {
        ConfigAndKeys old = keys.atLevel(2);
        Replicated before = new Replicated(old, old.config());
        before.rejoin(3, 1);
        Replicated second = before.next();
        second.rejoin(3, 5);
        assertThat(second.end.at()).isGreaterThan(new SequenceNumber(32));

        assertThat(change(second, 6)).isEqualTo(Outcome.OK);

        assertEndsAt(8, second);
    }

    @Test
    @DisplayName(
            "R2 a change that was signed before replicas rejoined is still one of this configuration, but only once")
    void r2AChangeOutlivesRenewals() {
        Replicated now = first;
        for (int renewals = 0; renewals < 3; renewals++) {
            now.rejoin(renewals, now.config.epoch().begin().next().value());
            now = now.next();
        }
        assertThat(now.config.epoch().renewals()).isEqualTo(3);
        assertThat(change(now, 13)).isEqualTo(Outcome.OK);
        Replicated changed = now.next();
        assertThat(Epoch.isBefore(
                        now.config.epoch().code(), changed.config.epoch().code()))
                .isTrue();

        assertThat(change(changed, 17)).isEqualTo(Outcome.REFUSED);
        assertEndsAt(0, changed);
    }

    @Test
    @DisplayName("T1 whoever gets the state knows how the epoch ends, and that this does not concern the next one")
    void t1TheEndIsPartOfTheState() {
        first.rejoin(3, 1);
        first.rejoin(2, 2);
        assertThat(first.copy().handover()).isEqualTo(first.handover());
        assertEndsAt(0, first.next());
        assertThat(change(first, 3)).isEqualTo(Outcome.OK);
        assertThat(first.copy().handover()).isEqualTo(first.handover());
        assertEndsAt(0, first.next());
    }

    /** A client would drop the reply, and its administrator would get a timeout. */
    @Test
    void theReasonOfARefusalIsNoLongerThanAnyResultBelowLevel2() {
        ConfigAndKeys terse = ConfigAndKeys.of(
                        Protocol.PBFT, 4, 1, Limits.defaults().with(Limit.MAX_RESULT_BYTES, 8))
                .atLevel(1);

        Result result = new Replicated(terse, terse.config()).end.execute(Bytes.EMPTY, new SequenceNumber(1));

        assertThat(result.outcome()).isEqualTo(Outcome.REFUSED);
        assertThat(result.value().length()).isEqualTo(8);
    }

    @Test
    void fromLevel2OnARefusalHasNoReason() {
        for (int level = 2; level <= Versions.newestLevel(); level++) {
            Replicated epoch = new Replicated(keys, keys.atLevel(level).config());
            assertThat(epoch.end.execute(Bytes.EMPTY, new SequenceNumber(1))).isEqualTo(Result.refused(Bytes.EMPTY));
        }
    }

    // --- versions of the service

    /** An epoch that ends at 4, with a change from version 1 of the service to version 2. */
    private Replicated raisingTheServiceVersion() {
        ClusterConfig config = keys.config().withVersions(new Versions(Versions.newestLevel(), 1));
        SignedChange signed = SignedChange.of(
                config,
                ClusterChange.of(config).raiseServiceVersion().next(),
                List.of(keys.replica(0), keys.replica(1), keys.replica(2)));
        Replicated epoch = new Replicated(keys, config);
        assertThat(epoch.end.execute(signed.encode(), new SequenceNumber(2)).outcome())
                .isEqualTo(Outcome.OK);
        return epoch;
    }

    @Test
    void theServiceMigratesOnlyAfterTheLastBatchOfTheEpoch() {
        EpochEnd end = raisingTheServiceVersion().end;

        assertThat(end.migrationAt(new SequenceNumber(3))).isEmpty();
        assertThat(end.migrationAt(new SequenceNumber(4))).hasValue(2);
    }

    @Test
    void aChangeThatKeepsTheServiceVersionNeedsNoMigration() {
        assertThat(change(first, 2)).isEqualTo(Outcome.OK);

        assertThat(first.end.migrationAt(new SequenceNumber(4))).isEmpty();
    }

    @Test
    void theLastStateOfAnEpochHasTheNewServiceVersionEvenForAReplicaThatMissedTheChange() {
        Replicated epoch = raisingTheServiceVersion();
        StateImage last =
                TestImages.of(Bookkeeping.of(epoch.encoded(), new SessionTable(epoch.config.limits())), Bytes.EMPTY);

        assertThat(new Replicated(keys, epoch.config).end.serviceVersionOf(new SequenceNumber(4), last))
                .isEqualTo(2);
    }

    @Test
    void afterAFailedMigrationTheEpochEndsAtTheSamePositionWithTheOldConfiguration() {
        Replicated epoch = raisingTheServiceVersion();

        epoch.end.giveUpChange();

        assertEndsAt(4, epoch);
        assertThat(epoch.next().config.versions()).isEqualTo(epoch.config.versions());
        assertThat(epoch.renewal().nonces()).isEmpty();
    }

    /** Otherwise a receipt could quote the votes for the renewal as votes for the faulty replica's keys. */
    @Test
    void aRenewalNeverEndsWithALineOfSigners() {
        ConfigAndKeys minBft = ConfigAndKeys.of(Protocol.MINBFT, 3, 1, Limits.defaults());
        List<UsigIdentity> usigs = IntStream.range(0, 3)
                .mapToObj(id -> new UsigIdentity("any", 0, Replicated.nonce(id), Bytes.EMPTY))
                .toList();
        Replicated epoch = new Replicated(minBft, minBft.config().withUsigs(new UsigConfig("any", Map.of(), usigs)));
        UsigIdentity crafted = new UsigIdentity(
                "any", 1, Replicated.nonce(3), Bytes.wrap("\n# signers: pbft 0 ab\n".getBytes(StandardCharsets.UTF_8)));

        epoch.rejoin(2, 1, crafted.encode());

        assertThat(epoch.handover().configuration().toArray()).endsWith('\n', 0);
        assertThat(epoch.renewal().usigs()).endsWith(crafted);
    }
}
