package dev.quorate.core.smr;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotPart;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.replica.BareReplica;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The shared parts of replica 1 without a protocol around them, for tests of one part. K = 4, L = 8. */
public abstract class TestParts {
    protected static final Limits SMALL =
            Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8);
    protected static final ReplicaId SELF = new ReplicaId(1);

    /** The views for which the protocol was told to leave. */
    protected final List<Long> left = new ArrayList<>();

    protected ConfigAndKeys keys;
    protected BareReplica bare;
    protected ReplicaParts parts;

    /** One of four replicas of PBFT. */
    protected TestParts() {
        use(4, SMALL);
    }

    protected final void use(int replicas, Limits limits) {
        use(ConfigAndKeys.of(Protocol.PBFT, replicas, 4, limits), InstantLinks.pbft());
    }

    protected final void use(ConfigAndKeys cluster, CommonParts made) {
        keys = cluster;
        bare = new BareReplica(keys.config(), SELF, keys.replicaSealer(1), made, view -> left.add(view.number()));
        parts = bare.parts();
    }

    /** What has happened since this was last asked. */
    protected final Step step() {
        return new Step(parts.effects.take());
    }

    /** What an action leads to. */
    protected final Step step(Runnable action) {
        parts.effects.take();
        action.run();
        return step();
    }

    protected final <M extends ReplicaMessage> Verified<M> sealed(M message) {
        return keys.replicaSealer(message.replica().value()).seal(message);
    }

    protected final Verified<Request> request(int client, long session, long number) {
        RequestId id = new RequestId(new ClientId(client), session, number);
        return keys.clientSealer(client).seal(new Request(id, Bytes.EMPTY));
    }

    /** One of several batches, each with one request. */
    protected final Batch batch(int number) {
        return Batches.of(List.of(request(0, 1, number)), 0, Bytes.EMPTY, Bytes.EMPTY);
    }

    /** A checkpoint becomes stable. */
    protected final void stable(long at, Digest root) {
        parts.checkpoints.learn(Unsigned.certificate(3, id -> new Checkpoint(id(id), seq(at), root)));
    }

    protected final void stable(long at) {
        stable(at, Unsigned.ROOT);
    }

    /** The service is given the batch at the next position. */
    protected final void schedule(Batch batch) {
        SequenceNumber next = parts.execution.scheduled().next();
        parts.execution.advance(at -> Optional.of(batch).filter(any -> at.equals(next)));
    }

    /** The service executes null batches up to a position. */
    protected final void executeUpTo(long last) {
        for (long at = parts.execution.scheduled().value() + 1; at <= last; at++) {
            schedule(Batches.nullBatch());
            parts.execution.complete(new Event.Executed(seq(at), List.of()), View.ZERO);
        }
    }

    /** A state without sessions, in which each part of the service's data is a chunk of its own. */
    protected static StateImage state(String... parts) {
        Bookkeeping.Head head = new Bookkeeping.Head(0, Optional.empty(), new TreeMap<>(), Bytes.EMPTY);
        StateImage.Builder image =
                new StateImage.Builder(Bookkeeping.of(head, new SessionTable(SMALL)), Optional.empty());
        try {
            for (String part : parts) {
                image.writer().writePart(SnapshotPart.of(Bytes.wrap(part.getBytes(StandardCharsets.UTF_8))));
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return image.build();
    }

    protected static ReplicaId id(int id) {
        return new ReplicaId(id);
    }

    protected static SequenceNumber seq(long value) {
        return new SequenceNumber(value);
    }

    protected static void repeat(int times, Runnable action) {
        for (int i = 0; i < times; i++) {
            action.run();
        }
    }

    /** What one of four replicas remembers whose last epochs have ended for the REJOINs of these, and no earlier one for any. */
    protected static Carryover.Ends afterRejoinsOf(List<Integer> replicas) {
        List<List<Integer>> rejoined = new ArrayList<>(Collections.nCopies(16 - replicas.size(), List.of()));
        replicas.forEach(replica -> rejoined.add(List.of(replica)));
        return new Carryover.Ends(rejoined, false);
    }
}
