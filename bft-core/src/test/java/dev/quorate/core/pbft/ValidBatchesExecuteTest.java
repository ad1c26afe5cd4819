package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever passes validation executes without throwing, in both protocols. One replica is real. The test plays the others, which
 * commit every valid batch, whether the real one votes for it or not. Set {@code -Dbatches.seeds} for a longer search.
 */
@Tag("slow")
@Tag("partly-long")
class ValidBatchesExecuteTest {
    private static final int REAL = 4;
    private static final int INTERVAL = 4;
    private static final int BATCHES_WITHOUT_END = 14;
    private static final int BATCHES = 60;
    private static final Limits LIMITS = Limits.defaults()
            .with(Limit.CHECKPOINT_INTERVAL, INTERVAL)
            .with(Limit.WINDOW, 2 * INTERVAL)
            .with(Limit.SESSIONS_PER_CLIENT, 2);

    private final List<TestUsigs.Counter> usigs =
            IntStream.range(0, REAL).mapToObj(TestUsigs::of).toList();
    /** The real replica's, in this epoch. */
    private final List<Checkpoint> checkpoints = new ArrayList<>();

    private ConfigAndKeys keys;
    private LoopbackCluster cluster;

    static Stream<Arguments> runs() {
        return IntStream.rangeClosed(
                        1, Integer.getInteger("batches.seeds", Boolean.getBoolean("quorate.test.long") ? 8 : 2))
                .boxed()
                .flatMap(seed -> Stream.of(Protocol.values())
                        .flatMap(protocol -> Stream.of(false, true).map(later -> Arguments.of(protocol, later, seed))));
    }

    @ParameterizedTest(name = "{0}, in a later epoch: {1}, seed {2}")
    @MethodSource("runs")
    void whateverPassesValidationExecutes(Protocol protocol, boolean inLaterEpoch, int seed) {
        begin(protocol);
        if (inLaterEpoch) {
            renew();
        }
        Random random =
                new Random(new Random(seed).nextLong() + (protocol == Protocol.PBFT ? 0 : 1) + (inLaterEpoch ? 2 : 0));
        HostileBatches batches = new HostileBatches(random, keys, checkpoints);

        for (int i = 0; i < BATCHES && !hasEpochEnded(); i++) {
            Batch batch = batches.next(i >= BATCHES_WITHOUT_END);
            if (isValid(batch)) {
                commit(batch);
            }
            if (cluster.stable(REAL).equals(cluster.status(REAL).executed()) && random.nextBoolean()) {
                restart();
            }
        }
        restart();
        cluster.tick(2);

        assertThat(cluster.notices(Notice.Diverged.class)).isEmpty();
        assertThat(cluster.stable(REAL)).isGreaterThan(keys.config().epoch().begin());
    }

    private void begin(Protocol protocol) {
        keys = ConfigAndKeys.of(protocol, REAL + 1, 2, LIMITS);
        cluster = new LoopbackCluster(keys);
        IntStream.range(0, REAL).forEach(cluster::cutOff);
        cluster.listen((from, message) -> {
            if (from == REAL && message instanceof Checkpoint checkpoint) {
                checkpoints.add(checkpoint);
            }
        });
    }

    /** Replica 2 rejoins, which ends the first epoch. */
    private void renew() {
        Bytes usig =
                keys.config().usig().isPresent() ? TestUsigs.of(2, 1).identity().encode() : Bytes.EMPTY;
        Bytes nonce = Bytes.wrap(new byte[Rejoin.NONCE_BYTES]);
        commit(Batches.of(keys.replicaSealer(2).seal(new Rejoin(new ReplicaId(2), 1, 0, nonce, usig))));
        while (!hasEpochEnded()) {
            commit(Batches.nullBatch());
        }
        usigs.get(2).renew(1);
        keys = keys.in(cluster.config(REAL));
        checkpoints.clear();
        if (keys.config().protocol() == Protocol.PBFT) {
            beginViewOfPbft(cluster.status(REAL).view(), cluster.status(REAL).primary());
        } else {
            beginViewOfMinBft(cluster.status(REAL).view(), cluster.status(REAL).primary());
        }
    }

    private void beginViewOfPbft(View view, ReplicaId primary) {
        StableCertificate begin = StableCertificate.ofBegin(keys.config().epoch());
        List<Signed<ViewChange>> left = IntStream.range(0, REAL)
                .mapToObj(id -> send(new ViewChange(new ReplicaId(id), view, begin, List.of()))
                        .signed())
                .toList();
        send(new NewView(primary, view, left, List.of()));
    }

    private void beginViewOfMinBft(View view, ReplicaId primary) {
        SequenceNumber begin = keys.config().epoch().begin();
        List<ReplicaId> voters = IntStream.range(0, HostileBatches.SILENT)
                .mapToObj(ReplicaId::new)
                .toList();
        voters.forEach(id -> send(new MinViewChange(id, view)));
        long newView = send(new MinNewView(primary, view, begin, voters)).ui().place();
        Beginning beginning = new Beginning(view, begin, List.of(), newView);
        voters.forEach(id -> send(new MinAccept(id, view, beginning.digest())));
    }

    private boolean hasEpochEnded() {
        return !cluster.epoch(REAL).equals(keys.config().epoch());
    }

    /** The replica restores its last state, and has to get as far as that. */
    private void restart() {
        SequenceNumber stable = cluster.stable(REAL);
        cluster.restart(REAL);
        assertThat(cluster.status(REAL).executed()).isGreaterThanOrEqualTo(stable);
    }

    /** Asks with a copy of the USIG, so that an invalid batch leaves no gap in the primary's stream. */
    private boolean isValid(Batch batch) {
        ReplicaMessage proposal = proposal(batch);
        int primary = proposal.replica().value();
        return cluster.accepts(
                REAL, keys.replicaSealer(primary, usigs.get(primary).copy()).seal(proposal));
    }

    private ReplicaMessage proposal(Batch batch) {
        ReplicaId primary = cluster.status(REAL).primary();
        View view = cluster.status(REAL).view();
        SequenceNumber at = cluster.status(REAL).executed().next();
        return keys.config().protocol() == Protocol.PBFT
                ? new PrePrepare(primary, view, at, batch.digest(), Optional.of(batch))
                : new MinPrepare(primary, view, at, batch.digest(), 0, Optional.of(batch));
    }

    /** The others commit a batch at the next position, and confirm the checkpoint if one follows. */
    private void commit(Batch batch) {
        SequenceNumber at = cluster.status(REAL).executed().next();
        Verified<ReplicaMessage> proposal = send(proposal(batch));
        for (int other = 0; other < REAL; other++) {
            ReplicaId id = new ReplicaId(other);
            if (proposal.message() instanceof PrePrepare header) {
                send(new Commit(id, header.view(), at, batch.digest()));
            } else if (proposal.message() instanceof MinPrepare prepare
                    && !prepare.replica().equals(id)
                    && other != HostileBatches.SILENT) {
                send(new MinCommit(id, prepare.header(), proposal.ui()));
            }
        }
        assertThat(cluster.status(REAL).executed()).as("after %s", batch).isEqualTo(at);
        if (at.value() % INTERVAL == 0) {
            Checkpoint own = checkpoints.get(checkpoints.size() - 1);
            for (int other = 0; other < 3; other++) {
                send(new Checkpoint(new ReplicaId(other), at, own.root(), own.streams(), own.next()));
            }
        }
    }

    private <M extends ReplicaMessage> Verified<M> send(M message) {
        int sender = message.replica().value();
        Verified<M> sealed = keys.replicaSealer(sender, usigs.get(sender)).seal(message);
        cluster.deliver(REAL, sealed);
        return sealed;
    }
}
