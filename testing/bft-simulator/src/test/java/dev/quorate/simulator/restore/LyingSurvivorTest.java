package dev.quorate.simulator.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.ChangedResults;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Decision;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.Recovery;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Restore;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.backup.BackupHead;
import dev.quorate.core.backup.BackupSet;
import dev.quorate.core.backup.BackupWriter;
import dev.quorate.core.backup.Trust;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Results;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.scenario.Flow;
import dev.quorate.simulator.scenario.PlayedReplica;
import dev.quorate.simulator.scenario.Scenario;
import dev.quorate.simulator.workload.SimService;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a survivor can and cannot achieve with frames of its own in its backup. */
class LyingSurvivorTest {
    @TempDir
    private Path directory;

    private Scenario scenario = Scenario.minbft(3).played(0, 1, 2).start();
    private long sessions;
    private int files;

    @Test
    void aPrimaryCannotReplaceItsPrepareByALaterOne() throws IOException {
        Path honest = file(1, prepare(0, 0, 1, batch("add x 1")));
        Path lie = file(1, prepare(0, 0, 1, batch("add x 2")));

        assertThat(restored(lie, honest).has("add x 1", "1")).isTrue();
        assertThat(restored(honest, lie).has("add x 1", "1")).isTrue();
    }

    /** The owner of a USIG in software can copy its key, and so use an old counter again. */
    @Test
    void norByOneFromACopyOfItsUsig() throws IOException {
        scenario = Scenario.minbft(3).clients(2).start();
        Sealer copy = scenario.withClonedUsig(0);
        for (String operation : List.of("add x 1", "add x 2")) {
            scenario.client(1).invoke(operation);
            scenario.runUntil(scenario.client(1)::isIdle, Duration.ofMinutes(1));
        }
        Batch other = batch("add x 4");
        Path lie = file(
                0,
                copy.seal(new MinPrepare(
                        new ReplicaId(0), View.ZERO, new SequenceNumber(2), other.digest(), 0, Optional.of(other))));
        Disaster disaster = new Disaster(scenario, directory.resolve("parties"));

        assertThat(restored(lie, disaster.backup(1), disaster.backup(2)).has("add x 2", "3"))
                .isTrue();
    }

    @Test
    void aViewCountsOnlyAsFarAsItsBeginningAllows() throws IOException {
        Batch committed = batch("add x 1");
        Path honest = file(1, prepare(0, 0, 1, committed));
        Verified<MinPrepare> beforeNewView = prepare(1, 1, 2, batch("add x 2"));
        long newView = beforeNewView.ui().place() + 1;
        scenario.played(1).seal(new MinViewChange(new ReplicaId(1), new View(1))); // Takes up that counter.
        Verified<MinBegin> begin =
                begin(new Beginning(new View(1), SequenceNumber.ZERO, List.of(committed.digest()), newView));
        Verified<MinPrepare> against = prepare(1, 1, 1, batch("add x 4"));
        Verified<MinPrepare> allowed = prepare(1, 1, 2, batch("add x 8"));
        Verified<MinPrepare> neverBegun = prepare(1, 4, 2, batch("add x 16"));

        Path lie = file(0, begin, beforeNewView, against, allowed, neverBegun);

        assertThat(restored(lie, honest).has("add x 8", "9")).isTrue();
    }

    @Test
    void inPbftAProposalNeedsThePreparesOfTwoBackups() throws IOException {
        scenario = Scenario.pbft(4).played(0, 1, 2, 3).start();
        Batch batch = batch("add x 1");
        Verified<Prepare> own = scenario.played(1).prepare(0, 1, batch.digest());
        Path alone = file(0, scenario.played(0).prePrepare(0, 1, batch), own, own);
        Path otherView = file(0, scenario.played(2).prepare(4, 1, batch.digest()));
        Path second = file(0, scenario.played(2).prepare(0, 1, batch.digest()));

        assertThat(read(alone, otherView).position().value()).isZero();
        assertThat(read(alone, second).position().value()).isOne();
    }

    @Test
    void aForgedFrameOrPositionIsRefused() throws IOException {
        Batch batch = batch("add x 1");
        MinPrepare prepare = prepare(0, 0, 1, batch).message();
        Path forged = file(1, scenario.withForgedUsig(0).seal(prepare));
        Path boasting = file(2, prepare(0, 0, 1, batch));

        assertThatThrownBy(() -> read(forged)).hasMessageContaining("is not valid");
        assertThatThrownBy(() -> read(boasting)).hasMessageContaining("proves position 1");
    }

    @Test
    void aTimeInTheFutureIsRefusedUnlessItsBatchIsGivenUp() throws IOException {
        Batch late = Batches.of(
                List.of(scenario.client(0).sign(1, "add x 1")), Long.MAX_VALUE / 2, Bytes.EMPTY, Bytes.EMPTY);
        ClusterFolder old = new ClusterFolder(directory);
        Files.writeString(old.configFile(), scenario.members().config().toYaml());
        Restore restore = Restore.of(List.of(file(1, prepare(0, 0, 1, late))), old, step -> {});
        ThrowingCallable attempt = () -> restore.withKeysOf(old, directory.resolve("new"), new SimService());

        assertThatThrownBy(attempt).hasMessageContaining("time in the future").hasMessageEndingWith("up to 0");
        restore.upTo(SequenceNumber.ZERO);
        assertThatThrownBy(attempt).hasMessageContaining("lacks the keys");
    }

    /** The honest survivor proves position 8, and lacks the batches. The primary of view 0 invents them. */
    @Test
    void aPrimaryCannotHideAGapByEndingTheEpochBeforeIt() throws IOException {
        scenario = Scenario.minbft(3)
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .played(0, 1, 2)
                .start();
        UsigIdentity renewed = new UsigIdentity(
                SimulatedUsigs.PROVIDER, 1, SimulatedUsigs.identity(0).key(), Bytes.EMPTY);
        Rejoin rejoin = new Rejoin(new ReplicaId(0), 1, 0, Bytes.wrap(new byte[Rejoin.NONCE_BYTES]), renewed.encode());
        Path lie = filled(8, Batches.of(scenario.played(0).seal(rejoin)));

        assertThatThrownBy(() -> restored(file(0, stable(8)), lie)).hasMessageContaining("produces a different state");
    }

    /** The refusal of such a time advises to give up all later batches, although they may be in the other stores. */
    @Test
    void norByATimeInTheFuture() throws IOException {
        scenario = Scenario.minbft(3)
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .played(0, 1, 2)
                .start();
        Batch late = Batches.of(
                List.of(scenario.client(0).sign(1, "add x 1")), Long.MAX_VALUE / 2, Bytes.EMPTY, Bytes.EMPTY);
        BackupSet merged = read(file(0, stable(8)), filled(8, late));

        assertThat(merged.firstInFuture(merged.position(), 0)).isEmpty();
        assertThat(merged.firstInFuture(new SequenceNumber(7), 0)).contains(new SequenceNumber(1));
        assertThatThrownBy(() -> Disaster.restore(merged, directory.resolve("new")))
                .hasMessageContaining("produces a different state");
    }

    @Test
    void theTailGoesOnAfterAMarkerAndLeavesOutWhatIsVoid() throws IOException {
        atLevelWithMarkers();
        Path tail = file(
                5,
                prepare(0, 0, 1, Batch.MARKER),
                prepare(0, 0, 2, batch("add x 1")),
                prepare(0, 0, 5, batch("add x 2")));

        assertThat(restored(tail).has("add x 2", "2")).isTrue();
    }

    @Test
    void aPrimaryCannotHideAGapBehindAMarker() throws IOException {
        atLevelWithMarkers();
        Path lie = file(4, prepare(0, 0, 1, Batch.MARKER));

        assertThatThrownBy(() -> restored(file(0, stable(4)), lie)).hasMessageContaining("produces a different state");
    }

    @Test
    void votesFarAheadProveAGapButAPrimaryAloneDoesNot() throws IOException {
        Verified<MinPrepare> late = prepare(0, 0, 100_000, batch("add x 1"));
        Verified<MinCommit> vote = scenario.played(1)
                .seal(new MinCommit(new ReplicaId(1), late.message().header(), late.ui()));

        assertThat(read(file(0, late)).last(Optional.empty())).isEqualTo(SequenceNumber.ZERO);
        assertThatThrownBy(() -> read(file(0, late, vote)).last(Optional.empty()))
                .hasMessageContaining("prove that the cluster reached");
    }

    @Test
    void anInventedResultIsListedOnlyAboveTheStableCheckpoint() throws IOException {
        executeWithoutStableCheckpoint(5);
        PlayedReplica liar = scenario.played(2);
        Path lie = file(
                0,
                stableWithLiar(),
                liar.seal(new Results(liar.id(), new SequenceNumber(4), Digest.sha256(Bytes.wrap(new byte[1])))),
                liar.seal(new Results(liar.id(), new SequenceNumber(5), Digest.sha256(Bytes.wrap(new byte[1])))));
        Disaster disaster = new Disaster(scenario, directory.resolve("parties"), 2);

        ChangedResults changes =
                restored(lie, disaster.backup(0), disaster.backup(1)).changes();

        assertThat(changes.calls()).containsOnlyKeys(new SequenceNumber(5));
        assertThat(changes.sources()).isEqualTo(Map.of(new SequenceNumber(5), List.of(lie)));
    }

    private void executeWithoutStableCheckpoint(int calls) {
        scenario =
                Scenario.minbft(3).limit(Limit.CHECKPOINT_INTERVAL, 4).played(2).start();
        scenario.lose(Flow.of(Checkpoint.class).to(0, 1));
        for (int i = 0; i < calls; i++) {
            scenario.client(0).invoke("add x " + (i + 1));
            scenario.runUntil(scenario.client(0)::isIdle, Duration.ofMinutes(1));
        }
        scenario.runFor(Duration.ofMillis(100));
    }

    /** The liar signs the root of replica 0, and shows the certificate only in its backup. */
    @Test
    void aStateThatNoReplayGivesAgainIsRecoveredFromTheStoreThatSignedIt() throws IOException {
        executeWithoutStableCheckpoint(4);
        Path lie = file(0, stableWithLiar());
        Disaster disaster = new Disaster(scenario, directory.resolve("parties"), 2);
        List<Path> first = List.of(lie, disaster.backup(0), disaster.backup(1));

        assertThatThrownBy(() -> checkpointOfRecovery(disaster.party(0), first))
                .hasMessageContainingAll("position 4 produces a different state", "not deterministic", "--with");

        List<Path> second = List.of(lie, disaster.backUp(0, first), disaster.backup(1));
        assertThat(checkpointOfRecovery(disaster.party(0), second)).isEqualTo(4);
    }

    private Verified<Stable> stableWithLiar() {
        PlayedReplica liar = scenario.played(2);
        Verified<Checkpoint> vote = liar.received(Checkpoint.class).stream()
                .filter(one -> one.message().replica().value() == 0)
                .findFirst()
                .orElseThrow();
        Checkpoint said = vote.message();
        Verified<Checkpoint> same =
                liar.seal(new Checkpoint(liar.id(), said.sequenceNumber(), said.root(), said.streams()));
        return liar.seal(new Stable(liar.id(), new StableCertificate(List.of(vote.signed(), same.signed()))));
    }

    /** Its service has a register that no replica had, so only a stored state gives the signed root. */
    private static long checkpointOfRecovery(ClusterFolder folder, List<Path> backups) throws IOException {
        SimService service = new SimService();
        service.execute(Operation.of(
                new ClientId(0),
                SequenceNumber.ZERO,
                Bytes.wrap("add y 1".getBytes(StandardCharsets.US_ASCII)),
                CallRules.newest()));
        try (Recovery recovery = Recovery.of(folder, backups, service, step -> {})) {
            recovery.propose(Decision.Terms.NONE);
            return recovery.checkpoint().value();
        }
    }

    private void atLevelWithMarkers() {
        scenario = Scenario.minbft(3)
                .versions(Versions.newest(0))
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .played(0, 1, 2)
                .start();
    }

    /** A backup with PREPAREs of view 0: one batch, and null batches up to {@code last}. */
    private Path filled(int last, Batch first) throws IOException {
        return file(
                last,
                IntStream.rangeClosed(1, last)
                        .mapToObj(at -> prepare(0, 0, at, at == 1 ? first : Batches.nullBatch()))
                        .toArray(Verified<?>[]::new));
    }

    private Verified<Stable> stable(long at) {
        List<Signed<Checkpoint>> votes = IntStream.of(1, 2)
                .mapToObj(id -> scenario.played(id)
                        .seal(new Checkpoint(
                                new ReplicaId(id),
                                new SequenceNumber(at),
                                Digest.sha256(Bytes.EMPTY),
                                Collections.nCopies(3, StreamPosition.FIRST)))
                        .signed())
                .toList();
        return scenario.played(1).seal(new Stable(new ReplicaId(1), new StableCertificate(votes)));
    }

    private Batch batch(String operation) {
        return PlayedReplica.batch(scenario.client(0).sign(++sessions * RequestId.SESSION_STEP, 1, operation));
    }

    private Verified<MinPrepare> prepare(int primary, long view, long at, Batch batch) {
        return scenario.played(primary)
                .seal(new MinPrepare(
                        new ReplicaId(primary),
                        new View(view),
                        new SequenceNumber(at),
                        batch.digest(),
                        0,
                        Optional.of(batch)));
    }

    private Verified<MinBegin> begin(Beginning beginning) {
        List<Signed<MinAccept>> accepts = IntStream.of(1, 2)
                .mapToObj(id -> scenario.played(id)
                        .seal(new MinAccept(new ReplicaId(id), beginning.view(), beginning.digest()))
                        .signed())
                .toList();
        return scenario.played(1).seal(new MinBegin(new ReplicaId(1), beginning, accepts));
    }

    /** A backup without a state, which claims to reach {@code position}. */
    private Path file(long position, Verified<?>... frames) throws IOException {
        Path file = directory.resolve("backup-" + files++);
        try (OutputStream out = Files.newOutputStream(file)) {
            BackupWriter writer = new BackupWriter(
                    out,
                    new BackupHead(scenario.members().config(), List.of(), StableCertificate.INITIAL, new TreeMap<>()));
            for (Verified<?> frame : frames) {
                writer.frame(frame.frame());
            }
            writer.finish(new SequenceNumber(position));
        }
        return file;
    }

    private BackupSet read(Path... paths) throws IOException {
        ClusterConfig config = scenario.members().config();
        return BackupSet.read(List.of(paths), Trust.in(config), Optional.of(config), step -> {});
    }

    private Disaster.Sums restored(Path... paths) throws IOException {
        return Disaster.restore(read(paths), directory.resolve("restored-" + files++));
    }
}
