package dev.quorate.core.minbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Stable;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * One replica by itself, for tests that look at its effects: nothing carries them out. Its USIG needs no drafts, so it sends at
 * once. The test plays all others.
 */
abstract class Solo extends History {
    private static final Event TICK = new Event.TimerFired(new TimerId(TimerId.Kind.STATUS, View.ZERO));

    private final List<Effect> all = new ArrayList<>();

    int self;
    TestUsigs.Counter usig;
    MinBftReplica replica;
    private long clockMillis;
    boolean predicts;

    final void start(int id, int replicas) {
        beginAs(id, replicas);
        self = id;
        usig = TestUsigs.of(id);
        all.clear();
        begin(new Event.Recovered(new TreeMap<>(), List.of(), false, true));
    }

    /** It starts again with these records and no state. */
    @SafeVarargs
    @SuppressWarnings("varargs")
    final Step restart(Verified<? extends Message>... records) {
        return begin(new Event.Recovered(new TreeMap<>(), List.of(records), false, false));
    }

    final Step begin(Event.Recovered memory) {
        replica = new MinBftReplica(
                cluster.first, id(self), cluster.keys.sealer(cluster.first, self, usig), predicts, new MinBftParts());
        return on(memory, new Event.ClockRead(Cluster.START), new Event.Started(Bytes.EMPTY));
    }

    /** One round. */
    final Step on(Event... events) {
        List<Effect> effects = new ArrayList<>();
        for (Event event : events) {
            clockMillis = event instanceof Event.ClockRead clock ? clock.wallClockMillis() : clockMillis;
            effects.addAll(replica.handle(event));
        }
        effects.addAll(replica.handle(new Event.Drained(clockMillis)));
        all.addAll(effects);
        return new Step(effects);
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    final Step on(Verified<? extends Message>... messages) {
        return on(Arrays.stream(messages).map(Event.Received::new).toArray(Event[]::new));
    }

    final Step ticks(int count) {
        return on(Collections.nCopies(count, TICK).toArray(Event[]::new));
    }

    /** Status intervals pass, and these peers answer each probe at once. */
    final Step ticksWithProbes(int count, int... answering) {
        List<Effect> effects = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            answerProbes(answering);
            effects.addAll(ticks(1).effects());
        }
        answerProbes(answering);
        return new Step(effects);
    }

    private void answerProbes(int... peers) {
        for (Effect.Send send : new Step(List.copyOf(all)).of(Effect.Send.class)) {
            if (send.message().message() instanceof FetchCommitted probe
                    && probe.isProbe()
                    && IntStream.of(peers).anyMatch(peer -> peer == send.to().value())) {
                on(seal(new Committed(send.to(), probe.after().next(), List.of())));
            }
        }
    }

    /** These replicas ask for a view. */
    final Step wish(long view, int... from) {
        return on(IntStream.of(from)
                .mapToObj(id -> new Event.Received(seal(new ReqViewChange(id(id), new View(view)))))
                .toArray(Event[]::new));
    }

    /** The proof that a checkpoint is stable. */
    final Verified<Stable> stableAt(long at) {
        int n = cluster.first.n();
        return seal(new Stable(
                id(0),
                Unsigned.certificate(n, id -> new Checkpoint(id(id), seq(at), Unsigned.ROOT, fromTheBeginning(n)))));
    }

    /** The last message of that type that the replica has broadcast. */
    final <M extends Message> Verified<M> last(Class<M> type) {
        return new Step(all)
                .of(Effect.Broadcast.class).stream()
                        .map(Effect.Broadcast::message)
                        .filter(sent -> type.isInstance(sent.message()))
                        .reduce((earlier, later) -> later)
                        .orElseThrow()
                        .as(type);
    }

    /** As "view:position". */
    static List<String> votesIn(Step step) {
        return step.sent(MinCommit.class).stream()
                .map(vote -> vote.prepare().view().number() + ":"
                        + vote.prepare().sequenceNumber().value())
                .toList();
    }

    static List<Bytes> stored(Step step) {
        return step.of(Effect.Persist.class).stream()
                .map(Effect.Persist::record)
                .toList();
    }

    static ReplicaId id(int id) {
        return new ReplicaId(id);
    }

    static SequenceNumber seq(long value) {
        return new SequenceNumber(value);
    }
}
