package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.pbft.LoopbackCluster;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Who is behind by less than what the others have executed last needs no state. K = 4, L = 8. */
class CatchUpTest {
    private ConfigAndKeys keys;
    private LoopbackCluster cluster;
    private int last;
    private int requests;

    private void start(Protocol protocol, int historyBytes) {
        keys = ConfigAndKeys.of(
                protocol,
                protocol == Protocol.PBFT ? 4 : 3,
                4,
                Limits.defaults()
                        .with(Limit.CHECKPOINT_INTERVAL, 4)
                        .with(Limit.WINDOW, 8)
                        .with(Limit.HISTORY_BYTES, historyBytes));
        cluster = new LoopbackCluster(keys);
        last = keys.config().n() - 1;
    }

    private void execute(int times) {
        int[] all = IntStream.rangeClosed(0, last).toArray();
        for (int i = 0; i < times; i++) {
            cluster.request(0, "op" + requests++, all);
            cluster.run();
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("T1 who was away for many windows executes what it missed, and is needed for a quorum afterwards")
    void t1WhoWasAwayExecutesWhatItMissed(Protocol protocol) {
        start(protocol, 1 << 20);
        cluster.cutOff(last);
        execute(100);
        cluster.heal(last);
        cluster.tick(40);
        assertThat(cluster.notices(Notice.StateTransferStarted.class)).isEmpty();
        assertThat(cluster.executed(last)).hasSize(100).isEqualTo(cluster.executed(0));
        cluster.cutOff(1);
        execute(10);
        assertThat(cluster.executed(last)).hasSize(110);
    }

    /**
     * With one window in each status interval it would be slower than the others. It would never fetch a state either,
     * since their history still reaches back to it.
     */
    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("T1 who catches up gets on by much more than a window in each interval, and so faster than the others")
    void t1AShortWindowDoesNotHoldItUp(Protocol protocol) {
        start(protocol, 1 << 20);
        cluster.cutOff(last);
        execute(100);
        cluster.heal(last);
        cluster.tick(12);
        // What is not stable yet comes with the next STATUS.
        assertThat(cluster.status(last).executed()).isGreaterThanOrEqualTo(cluster.stable(0));
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("T1 who was away receives each batch that it missed once, and nothing before it asks")
    void t1EachBatchComesOnce(Protocol protocol) {
        start(protocol, 1 << 20);
        cluster.cutOff(last);
        execute(100);
        cluster.heal(last);
        List<SequenceNumber> received = new ArrayList<>();
        AtomicBoolean asked = new AtomicBoolean();
        cluster.lose((from, to, message) -> {
            asked.compareAndSet(false, message.type() == MessageType.FETCH_COMMITTED);
            if (to == last && message instanceof BatchBody body) {
                received.add(body.sequenceNumber());
            }
            assertThat(asked.get() || message.type() != MessageType.COMMITTED).isTrue();
            return false;
        });
        cluster.tick(20);
        assertThat(cluster.executed(last)).isEqualTo(cluster.executed(0));
        int missed = (int) cluster.status(0).executed().value();
        assertThat(received).hasSizeBetween(missed * 9 / 10, missed).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("T1 who was away catches up while others write, and receives about what it missed")
    @Tag("slow")
    void t1ItCatchesUpWhileOthersWrite(Protocol protocol) {
        start(protocol, 1 << 20);
        int[] received = new int[last + 1];
        cluster.lose((from, to, message) -> {
            received[to]++;
            return false;
        });
        cluster.cutOff(last);
        execute(200);
        int missed = received[last - 1];
        cluster.heal(last);
        received[last] = 0;
        for (int ticks = 0; ticks < 15; ticks++) {
            execute(5);
            cluster.tick(1);
        }
        assertThat(cluster.executed(last)).isEqualTo(cluster.executed(0)).hasSize(275);
        assertThat(cluster.notices(Notice.StateTransferStarted.class)).isEmpty();
        assertThat(received[last]).isLessThan(2 * missed);
    }

    @Test
    @DisplayName("T5 a peer that says what is committed and sends no batches holds up little")
    void t5APeerThatSendsNoBatches() {
        start(Protocol.PBFT, 1 << 20);
        cluster.cutOff(last);
        execute(100);
        cluster.heal(last);
        AtomicInteger received = new AtomicInteger();
        cluster.lose((from, to, message) -> {
            boolean isBatch = to == last && message.type() == MessageType.BATCH_BODY;
            if (isBatch && from != 1) {
                received.incrementAndGet();
            }
            return isBatch && from == 1;
        });
        cluster.tick(30);
        assertThat(cluster.notices(Notice.StateTransferStarted.class)).isEmpty();
        assertThat(cluster.executed(last)).isEqualTo(cluster.executed(0));
        assertThat(received).hasValueLessThanOrEqualTo(100);
    }

    /**
     * Replica 3 executed by the others' word alone, and after a restart has the state and none of the batches. A NEW-VIEW
     * proposes them again, and replica 2 needs the vote of 3.
     */
    @Test
    @DisplayName("V6 a replica fetches batches that are proposed again, also below its own state")
    void v6BatchesBelowTheOwnStateAreFetched() {
        start(Protocol.PBFT, 1 << 20);
        cluster.lose((from, to, message) -> message.type() == MessageType.CHECKPOINT
                || (to == 2 && (message.type() == MessageType.COMMIT || message.type() == MessageType.COMMITTED)));
        cluster.cutOff(3);
        execute(4);
        cluster.heal(3);
        cluster.tick(12);
        assertThat(cluster.executed(2)).isEmpty();
        assertThat(cluster.executed(3)).hasSize(4);
        cluster.restart(3);
        cluster.lose((from, to, message) -> message.type() == MessageType.CHECKPOINT);

        cluster.disconnect(0);
        cluster.tick(20);

        assertThat(cluster.executed(2)).isEqualTo(cluster.executed(1)).hasSize(4);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("T5 who asks for the same again and again gets a few of the largest batches in an interval")
    @Tag("slow")
    void t5WhatIsAskedForIsRationed(Protocol protocol) {
        start(protocol, 1 << 20);
        String large = "x".repeat(900_000);
        cluster.request(0, large, IntStream.rangeClosed(0, last).toArray());
        cluster.run();
        List<Digest> committed = new ArrayList<>();
        AtomicInteger answers = new AtomicInteger();
        cluster.lose((from, to, message) -> {
            if (to == last && message instanceof Committed said) {
                committed.addAll(said.digests());
            }
            answers.addAndGet(to == last && message.type() == MessageType.BATCH_BODY ? 1 : 0);
            return to == last;
        });
        ReplicaId greedy = new ReplicaId(last);
        cluster.deliver(0, keys.replicaSealer(last).seal(new FetchCommitted(greedy, SequenceNumber.ZERO)));
        cluster.run();
        for (int times = 0; times < 100; times++) {
            cluster.deliver(
                    0, keys.replicaSealer(last).seal(new FetchBatch(greedy, new SequenceNumber(1), committed.get(0))));
        }
        cluster.run();
        assertThat(answers.get()).isBetween(4, 20);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("T1 who was away for longer than the history reaches gets a state, and what follows from the history")
    void t1BeyondTheHistory(Protocol protocol) {
        start(protocol, 20 * (256 + 200));
        cluster.cutOff(last);
        execute(100);
        cluster.heal(last);
        cluster.tick(40);
        assertThat(cluster.notices(Notice.StateTransferFinished.class)).isNotEmpty();
        assertThat(cluster.executed(last)).isEqualTo(cluster.executed(0));
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("What f replicas say was committed is not believed")
    void theWordOfTooFewIsNotBelieved(Protocol protocol) {
        start(protocol, 1 << 20);
        cluster.cutOff(last);
        execute(20);
        cluster.heal(last);
        AtomicInteger fetches = new AtomicInteger();
        cluster.lose((from, to, message) -> {
            if (from == last && message.type() == MessageType.FETCH_BATCH) {
                fetches.incrementAndGet();
            }
            return message.type() == MessageType.COMMITTED || message.type() == MessageType.STATE_PART;
        });
        cluster.tick(15);
        assertThat(cluster.stable(last)).isEqualTo(new SequenceNumber(20));
        Digest lie = Digest.sha256(keys.config().clusterId());
        for (int times = 0; times < 3; times++) {
            cluster.deliver(
                    last,
                    keys.replicaSealer(1)
                            .seal(new Committed(new ReplicaId(1), new SequenceNumber(1), List.of(lie, lie, lie))));
        }
        cluster.tick(1);
        assertThat(fetches).hasValue(0);
        cluster.lose((from, to, message) -> false);
        cluster.tick(40);
        assertThat(cluster.executed(last)).isEqualTo(cluster.executed(0));
    }

    /** The digests of half a window exceeded what a peer is given in an interval, and so it was never told any. */
    @Test
    void howeverLongTheWindowAPeerIsToldWhatIsCommitted() {
        Limits limits = Limits.defaults()
                .with(Limit.MAX_OPERATION_BYTES, 1)
                .with(Limit.MAX_RESULT_BYTES, 1)
                .with(Limit.MAX_BATCH_BYTES, 1)
                .with(Limit.MAX_BATCH_REQUESTS, 1)
                .with(Limit.WINDOW, 1 << 16);
        ConfigAndKeys four = ConfigAndKeys.of(Protocol.PBFT, 4, 1, limits);
        ReplicaParts parts =
                new ReplicaParts(four.config(), new ReplicaId(0), four.replicaSealer(0), new CommonParts(), view -> {});
        CatchUp.Log everything = new CatchUp.Log() {
            @Override
            public Optional<Digest> decided(SequenceNumber at) {
                return Optional.of(Batches.nullBatch().digest());
            }

            @Override
            public Optional<Batch> batch(SequenceNumber at, Digest digest) {
                return Optional.of(Batches.nullBatch());
            }
        };
        FetchCommitted question = new FetchCommitted(new ReplicaId(1), SequenceNumber.ZERO);
        parts.catchUp.onFetchCommitted(four.replicaSealer(1).seal(question), everything);
        assertThat(parts.effects.take()).singleElement().isInstanceOf(Effect.Send.class);
    }
}
