package dev.quorate.core.minbft;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.minbft.StreamStarts.Starts;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The streams of replica 1 of three, without the rest of MinBFT. Only view 0 has begun. */
abstract class StreamParts extends TestParts {
    /** A section of four positions has 512 KiB, and a batch 64 KiB. */
    static final Limits LIMITS = SMALL.with(Limit.WINDOW_BYTES, 1 << 20)
            .with(Limit.MAX_OPERATION_BYTES, 1)
            .with(Limit.MAX_BATCH_BYTES, 1)
            .with(Limit.MAX_BATCH_REQUESTS, 1);

    final Map<Integer, Sealer> sealers = new TreeMap<>();
    final List<Verified<? extends ReplicaMessage>> handled = new ArrayList<>();
    final MinBftParts rules = new MinBftParts();
    final Streams streams;

    StreamParts() {
        use(ConfigAndKeys.of(Protocol.MINBFT, 3, 1, LIMITS), rules);
        Beginning first = new Beginning(View.ZERO, seq(0), List.of());
        streams = new Streams(
                parts, rules, view -> Optional.of(first).filter(any -> view.equals(View.ZERO)), new Streams.Handler() {
                    @Override
                    public void handle(Verified<? extends ReplicaMessage> message) {
                        handled.add(message);
                    }

                    @Override
                    public void onWrong(Verified<? extends ReplicaMessage> message) {
                        throw new AssertionError("does not count: " + message);
                    }
                });
    }

    /** With the next counter of its sender. */
    <M extends ReplicaMessage> Verified<M> next(M message) {
        return sealers.computeIfAbsent(message.replica().value(), keys::replicaSealer)
                .seal(message);
    }

    Verified<MinPrepare> prepare(long view, long at) {
        Batch batch = batch(1);
        return next(new MinPrepare(
                new View(view).primary(3), new View(view), seq(at), batch.digest(), 0, Optional.of(batch)));
    }

    Verified<MinCommit> commit(int from, Verified<MinPrepare> prepare) {
        return next(new MinCommit(id(from), prepare.message().header(), prepare.ui()));
    }

    Verified<MinViewChange> leave(int from, long view) {
        return next(new MinViewChange(id(from), new View(view)));
    }

    Verified<MinPast> past(int from) {
        return next(new MinPast(id(from), Bytes.EMPTY));
    }

    Verified<MinPrepare> header(Verified<MinPrepare> whole) {
        return parts.sealer.quote(whole.signed());
    }

    static Starts starts(long after, List<StreamPosition> positions) {
        return new Starts(seq(after), positions, Collections.nCopies(3, View.ZERO));
    }

    void start() {
        streams.startFrom(starts(0, History.from(1, 1, 1)), true);
    }

    Step accept(Verified<? extends ReplicaMessage> message) {
        return step(() -> streams.accept(message));
    }

    static Effect.Persist kept(long upTo, Verified<?> message) {
        ReplicaMessage said = (ReplicaMessage) message.message();
        boolean isVote = said instanceof MinPrepare || said instanceof MinCommit;
        return new Effect.Persist(
                seq(upTo), message.frame(), !isVote || said.replica().equals(SELF));
    }

    /** A batch that counts as so many bytes. */
    Batch batchOf(int bytes) {
        Batch small = batch(1);
        return new Batch(
                Optional.empty(), small.requests(), small.values(), Bytes.wrap(new byte[bytes]), small.digest());
    }
}
