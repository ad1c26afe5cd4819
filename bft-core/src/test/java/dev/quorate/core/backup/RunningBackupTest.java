package dev.quorate.core.backup;

import static dev.quorate.core.backup.PlayedReplicas.DELAY_MILLIS;
import static dev.quorate.core.proof.Prover.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Backup;
import dev.quorate.core.BackupListener;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.map.SealedMap;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.proof.Prover;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Envelope;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client's side of a backup, against four played replicas with the default timeouts. */
class RunningBackupTest {
    private final Prover cluster = SignedState.cluster(Protocol.PBFT, 4);
    private SignedState state = withValues(12, 100_000);
    private PlayedReplicas replicas = new PlayedReplicas(state);
    private final List<String> retries = new ArrayList<>();
    private long writtenBytes;
    private long mostAhead;

    @TempDir
    private Path temp;

    private SignedState withValues(int count, int bytes) {
        Map<Bytes, Bytes> entries = Prover.numbered(600);
        for (int i = 0; i < count; i++) {
            entries.put(text("large-" + i), Bytes.wrap(new byte[bytes]));
        }
        return SignedState.of(cluster, Bytes.wrap(new byte[300_000]), entries);
    }

    private void serve(SignedState other) {
        state = other;
        replicas = new PlayedReplicas(other);
    }

    private Backup take(Path target, Map<String, Bytes> files, BackupListener listener)
            throws IOException, InterruptedException {
        try (BackupFile file = new BackupFile(target)) {
            return RunningBackup.take(replicas, file, files, listener);
        }
    }

    private Backup take() throws IOException, InterruptedException {
        return take(temp.resolve("backup"), SignedState.FILES, new BackupListener() {
            @Override
            public void onProgress(long bytes, long expectedBytes) {
                writtenBytes = bytes;
                mostAhead = Math.max(mostAhead, replicas.askedBytes - bytes);
            }

            @Override
            public void onRetry(String reason) {
                retries.add(reason);
            }
        });
    }

    private void assertTakesTheState() throws IOException, InterruptedException {
        assertThat(take().digest()).isEqualTo(Digest.sha256(state.file()));
    }

    private void all(PlayedReplicas.Behavior behavior) {
        List.of(0, 1, 2, 3).forEach(replica -> replicas.behaviors.put(replica, behavior));
    }

    private PlayedReplicas.Behavior alters(FetchBackup.Kind kind, UnaryOperator<Bytes> content) {
        return (fetch, right) -> replicas.deliver(
                fetch.kind() == kind && !right.content().isEmpty()
                        ? new BackupPart(right.replica(), fetch.id(), content.apply(right.content()))
                        : right,
                1);
    }

    private static Bytes flipLast(Bytes content) {
        byte[] bytes = content.toArray();
        bytes[bytes.length - 1] ^= 1;
        return Bytes.wrap(bytes);
    }

    @Test
    void theFileIsTheSameAsFromAStoreAndTheReplicasAreReleased() throws Exception {
        assertTakesTheState();

        assertThat(retries).isEmpty();
        assertThat(replicas.released).containsExactly(0, 1, 2, 3);
    }

    @Test
    void lostEndsAreRepeatedSoThatTheNextBackupNeedNotWait() throws Exception {
        replicas.losesEndsUntilMillis = 300;

        assertTakesTheState();

        assertThat(replicas.released).containsExactly(0, 1, 2, 3);
        assertThat(replicas.nowMillis()).isLessThan(500);
    }

    @Test
    void aBackupSucceedsEvenIfNoEndIsConfirmed() throws Exception {
        replicas.losesEndsUntilMillis = Long.MAX_VALUE;

        assertTakesTheState();

        assertThat(replicas.nowMillis()).isLessThan(3_000);
    }

    @Test
    void aCompleteBackupIsKeptIfTheClientIsClosedWhileItRepeatsTheEnd() throws Exception {
        replicas.losesEndsUntilMillis = Long.MAX_VALUE;
        replicas.closesAtMillis = 500;

        assertTakesTheState();

        assertThat(replicas.nowMillis()).isBetween(500L, 600L);
    }

    @Test
    void aLongStatusIntervalDoesNotProlongTheWaitForConfirmations() throws Exception {
        Limits limits = Limits.defaults().with(Limit.STATUS_INTERVAL, 1_000).with(Limit.CLIENT_TIMEOUT, 2_000);
        serve(SignedState.small(SignedState.cluster(Protocol.PBFT, 4, limits)));
        replicas.losesEndsUntilMillis = Long.MAX_VALUE;

        assertTakesTheState();

        assertThat(replicas.nowMillis()).isBetween(500L, 600L);
    }

    @Test
    void aManifestInPagesArrives() throws Exception {
        int count = (1 << 16) + 1;
        Bytes chunk = text("c");
        ByteBuffer manifest =
                ByteBuffer.allocate(Long.BYTES + count * Digest.LENGTH).putLong(count);
        Collections.nCopies(count, Digest.sha256(chunk).toArray()).forEach(manifest::put);
        SealedMap map = new SealedMap(Prover.numbered(3));
        StateImage image = StateImage.of(Bytes.wrap(manifest.array()), Collections.nCopies(count, chunk));
        serve(new SignedState(cluster, image.with(Optional.of(map.root())), map));

        assertTakesTheState();
    }

    @Test
    void aSilentOrSlowReplicaCostsOnlyRoundTrips() throws Exception {
        replicas.behaviors.put(0, (fetch, right) -> {});
        replicas.behaviors.put(1, (fetch, right) -> replicas.deliver(right, 1000));

        assertTakesTheState();

        assertThat(replicas.nowMillis()).isLessThan(20 * DELAY_MILLIS);
    }

    @Test
    void liarsAreCaughtAndOneCorrectReplicaIsEnough() throws Exception {
        replicas.behaviors.put(0, alters(FetchBackup.Kind.HEAD, RunningBackupTest::flipLast));
        replicas.behaviors.put(1, alters(FetchBackup.Kind.STATE, RunningBackupTest::flipLast));
        replicas.behaviors.put(
                2,
                (fetch, right) -> alters(
                                FetchBackup.Kind.STATE, whole -> fetch.nodes().isEmpty() ? whole : whole.last(3))
                        .answer(fetch, right));

        assertTakesTheState();

        assertThat(replicas.caught).containsExactly(0, 1, 2);
    }

    @Test
    void aValidCertificateOfAnotherCheckpointIsALie() throws Exception {
        cluster.retune();
        ClusterConfig config = cluster.config();
        Stable older = new Stable(config.replicas().get(0).id(), StableCertificate.ofBegin(config.epoch()));
        replicas.behaviors.put(0, alters(FetchBackup.Kind.HEAD, right -> Envelope.unsignedFrame(config, older)));

        assertTakesTheState();

        assertThat(replicas.caught).containsExactly(0);
    }

    @Test
    void aNewMemberThatAnswersFirstCostsNoHandovers() throws Exception {
        cluster.retune();
        replicas.behaviors.put(0, alters(FetchBackup.Kind.HEAD, right -> right));

        assertTakesTheState();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, BackupPart.MAX_HANDOVERS})
    void aLiarWithTheMostHandoversSpoilsNoProof(int count) throws Exception {
        ClusterConfig founding = cluster.config();
        cluster.retune().renew();
        List<Bytes> lies = new ArrayList<>(Collections.nCopies(count - 1, text("no handover")));
        lies.add(flipLast(cluster.handovers().get(0)));
        replicas.behaviors.put(
                0,
                (fetch, right) ->
                        replicas.deliver(new BackupPart(right.replica(), fetch.id(), false, right.content(), lies), 1));

        assertThat(take().isConfigProven()).isTrue();
        assertThat(Backup.verify(temp.resolve("backup"), founding).isConfigProven())
                .isTrue();
    }

    @Test
    void lostAnswersAndPausesAreOvercomeWithoutStartingOver() throws Exception {
        int[] requests = {0};
        all((fetch, right) -> {
            if (++requests[0] % 3 == 0 || replicas.nowMillis() < 500) {
                replicas.deliver(new BackupPart(right.replica(), fetch.id(), Bytes.EMPTY), DELAY_MILLIS);
            } else if (fetch.kind() == FetchBackup.Kind.HEAD || replicas.nowMillis() > 1000) {
                replicas.deliver(right, DELAY_MILLIS);
            }
        });

        assertTakesTheState();

        assertThat(retries).isEmpty();
    }

    @Test
    void aSlowLinkIsNotTakenForSilence() throws Exception {
        serve(withValues(60, 100_000));
        long[] freeAtMillis = {0};
        all((fetch, right) -> {
            int bytesPerMilli = 200;
            freeAtMillis[0] = Math.max(freeAtMillis[0], replicas.nowMillis())
                    + right.content().length() / bytesPerMilli;
            replicas.deliver(right, freeAtMillis[0] - replicas.nowMillis());
        });

        assertTakesTheState();

        assertThat(retries).isEmpty();
        assertThat(replicas.askedBytes).isLessThan(writtenBytes * 6 / 5);
    }

    @Test
    void littleIsFetchedAheadOfAPartThatIsLate() throws Exception {
        serve(withValues(30, 1 << 20));
        int[] late = {0};
        all((fetch, right) -> {
            boolean isFirstLarge = right.content().length() > 1 << 20
                    && (late[0] == 0 || late[0] == fetch.nodes().hashCode());
            late[0] = isFirstLarge ? fetch.nodes().hashCode() : late[0];
            replicas.deliver(right, isFirstLarge ? 1000 : DELAY_MILLIS);
        });

        take();

        assertThat(writtenBytes).isGreaterThan(30 << 20);
        assertThat(mostAhead).isBetween(4L << 20, 20L << 20);
    }

    @Test
    void theEndOfTheEpochIsSaidAndTheBackupStartsOver() throws Exception {
        all((fetch, right) -> {
            replicas.deliver(right, DELAY_MILLIS);
            if (!fetch.nodes().isEmpty() && cluster.config().epoch().isFirst()) {
                cluster.retune();
            }
        });

        assertTakesTheState();

        assertThat(retries).containsExactly("epoch 0 has ended");
    }

    @Test
    void itOutwaitsTheHoldOfAKilledBackupButOneLiarDoesNotBlockIt() throws Exception {
        all((fetch, right) -> {
            boolean isBusy = replicas.nowMillis() < 10_200 || right.replica().value() == 0;
            BackupPart busy = BackupPart.busy(
                    right.replica(), fetch.id(), new ClientId(right.replica().value() == 0 ? 9 : 7));
            replicas.deliver(isBusy ? busy : right, isBusy ? 1 : DELAY_MILLIS);
        });

        assertTakesTheState();

        assertThat(retries).hasSize(4).allMatch(reason -> reason.startsWith("another backup is running (client 7)"));
        assertThat(replicas.caught).isEmpty();
    }

    @Test
    void replicasThatHaveMissedTheEndOfAnotherBackupDoNotBlockItWhileOthersServe() throws Exception {
        all((fetch, right) -> {
            boolean isBusy = right.replica().value() < 2;
            BackupPart busy = BackupPart.busy(right.replica(), fetch.id(), new ClientId(7));
            replicas.deliver(isBusy ? busy : right, isBusy ? 1 : DELAY_MILLIS);
        });

        assertTakesTheState();

        assertThat(retries).isEmpty();
    }

    @Test
    void underMinBftALiarAndAReplicaThatHasMissedAnEndDoNotBlockItByAnsweringFirst() throws Exception {
        serve(SignedState.small(SignedState.cluster(Protocol.MINBFT, 3)));
        PlayedReplicas.Behavior busy =
                (fetch, right) -> replicas.deliver(BackupPart.busy(right.replica(), fetch.id(), new ClientId(7)), 1);
        replicas.behaviors.put(0, busy);
        replicas.behaviors.put(1, busy);

        assertTakesTheState();

        assertThat(retries).isEmpty();
    }

    @Test
    void itWaitsForOtherBackupsAsLongAsItsListenerWants() throws Exception {
        all((fetch, right) -> replicas.deliver(
                replicas.nowMillis() < 600_000 ? BackupPart.busy(right.replica(), fetch.id(), new ClientId(7)) : right,
                DELAY_MILLIS));
        BackupListener patient = new BackupListener() {
            @Override
            public boolean keepsWaiting(Duration waited) {
                retries.add(waited.toString());
                return true;
            }
        };

        assertThat(take(temp.resolve("backup"), Map.of(), patient).position()).isEqualTo(state.at());
        assertThat(retries).as("its pauses grow").hasSizeBetween(10, 80);
    }

    @Test
    void aStreamGetsAWholeBackupOrOneWithoutAnEnd() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Trust trust = Trust.in(state.config());
        Backup written = RunningBackup.take(replicas, new BackupStream(out), SignedState.FILES, BackupListener.NONE);
        assertThat(BackupReader.verify(new ByteArrayInputStream(out.toByteArray()), trust))
                .isEqualTo(written);

        out.reset();
        all((fetch, right) -> {
            if (fetch.nodes().isEmpty()) {
                replicas.deliver(right, DELAY_MILLIS);
            }
        });
        assertThatThrownBy(() -> RunningBackup.take(replicas, new BackupStream(out), Map.of(), BackupListener.NONE))
                .hasMessageContaining("cannot start over");
        assertThatThrownBy(() -> BackupReader.verify(new ByteArrayInputStream(out.toByteArray()), trust))
                .hasMessageContaining("is truncated");
    }

    @Test
    void itGivesUpInTimeAndLeavesNoFile() {
        all((fetch, right) -> {
            if (fetch.nodes().isEmpty()) {
                replicas.deliver(right, DELAY_MILLIS);
            }
        });

        assertThatThrownBy(this::take)
                .isInstanceOfSatisfying(
                        InvocationException.class,
                        e -> assertThat(e.reason()).isEqualTo(InvocationException.Reason.TIMEOUT))
                .hasMessageContaining("no replica has sent a missing part");

        assertThat(replicas.nowMillis()).isLessThan(RunningBackup.ATTEMPTS * 11_000);
        assertThat(temp).isEmptyDirectory();
    }

    @Test
    void aFileThatAppearsMeanwhileIsNotReplaced() {
        Path file = temp.resolve("backup");
        BackupListener another = new BackupListener() {
            @Override
            public void onVerifying() {
                try {
                    Files.writeString(file, "precious");
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            }
        };

        assertThatThrownBy(() -> take(file, Map.of(), another)).hasMessageContaining("already exists");

        assertThat(file).hasContent("precious");
    }
}
