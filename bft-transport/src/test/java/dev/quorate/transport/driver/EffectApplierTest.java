package dev.quorate.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.transport.channel.Connection;
import dev.quorate.transport.thread.TimerQueue;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EffectApplierTest {
    private static final SequenceNumber ONE = new SequenceNumber(1);

    private final List<Event> reported = new ArrayList<>();
    private final List<String> happened = new ArrayList<>();
    private final List<Effect> observed = new ArrayList<>();
    private final TimerQueue timers = new TimerQueue();
    private boolean broken;
    private EffectApplier applier;
    private Verified<Commit> commit;
    private Verified<Reply> reply;

    @BeforeEach
    void prepare() throws IOException {
        ClusterKeys cluster = ClusterKeys.of(4, 1);
        commit = cluster.replicaSealer(0).seal(new Commit(new ReplicaId(0), View.ZERO, ONE, Digest.sha256()));
        reply = cluster.replicaSealer(0)
                .seal(new Reply(
                        new ReplicaId(0), View.ZERO, new RequestId(new ClientId(5), 77, 1), Result.ok(Bytes.EMPTY)));
        ReplicaObserver observer = new ReplicaObserver() {
            @Override
            public void applied(ReplicaId self, Effect effect) {
                observed.add(effect);
            }
        };
        Rest rest = new Rest();
        applier = new EffectApplier(new ReplicaId(0), rest, true, new Recorder(), timers, observer, rest);
    }

    private void apply(Effect... effects) {
        applier.add(List.of(effects));
        applier.apply();
    }

    @Test
    void theEndOfTheEpochIsToldToEverybody() throws IOException {
        Verified<Handover> handover = ClusterKeys.of(4, 1)
                .replicaSealer(0)
                .seal(new Handover(new ReplicaId(0), StableCertificate.INITIAL, Bytes.EMPTY));
        Event.Recovered memory = new Event.Recovered(new TreeMap<>(), List.of(), false, true);
        apply(new Effect.Broadcast(commit), new Effect.EndEpoch(handover, memory), new Effect.Broadcast(commit));
        assertThat(happened).containsExactly("broadcast", "send to all", "next epoch", "flush");
    }

    @Test
    void whatWaitsIsPersistedAndFlushedTogether() {
        applier.add(List.of(new Effect.Persist(ONE, Bytes.EMPTY), new Effect.Broadcast(commit)));
        applier.add(List.of(new Effect.Persist(ONE, Bytes.EMPTY), new Effect.Send(new ReplicaId(2), commit)));
        assertThat(happened).isEmpty();
        applier.apply();
        assertThat(happened).containsExactly("persist 2", "broadcast", "send 2", "flush");
    }

    @Test
    void d4IfTheRecordsCannotBeKeptTheReplicaStopsAndWhatFollowsThemStays() {
        broken = true;
        apply(
                new Effect.Persist(ONE, Bytes.EMPTY),
                new Effect.Broadcast(commit),
                new Effect.SendToClient(new ClientId(5), 77, reply));
        assertThat(happened).containsExactly("stop: a test says so", "flush");
    }

    @Test
    void ifTheUsigCannotBeRenewedTheReplicaStops() {
        broken = true;
        apply(new Effect.RenewUsig(3), new Effect.Broadcast(commit));
        assertThat(happened).containsExactly("stop: a test says so", "flush");
    }

    @Test
    void theObserverHearsOfEachEffectOnceAndInTheOrderInWhichTheyHappen() throws IOException {
        Effect persist = new Effect.Persist(ONE, Bytes.EMPTY);
        Effect broadcast = new Effect.Broadcast(commit);
        Effect report = new Effect.Report(new Notice.Committed(View.ZERO, ONE, Digest.sha256()));
        apply(broadcast, persist, report);
        assertThat(observed).containsExactly(broadcast, persist, report);
    }

    @Test
    void ofAHaltTheObserverHearsWhatIsReportedAndTheHalt() {
        Effect report = new Effect.Report(new Notice.Committed(View.ZERO, ONE, Digest.sha256()));
        Effect halt = new Effect.Halt("a test says so");
        List<Effect> wanted = List.of(new Effect.Broadcast(commit), report, new Effect.Persist(ONE, Bytes.EMPTY), halt);
        assertThatThrownBy(() -> applier.add(wanted)).hasMessage("a test says so");
        assertThat(happened).containsExactly("report");
        assertThat(observed).containsExactly(report, halt);
    }

    @Test
    void withoutRecordsNothingIsPersisted() throws IOException {
        apply(
                new Effect.SendToClient(new ClientId(5), 77, reply),
                new Effect.Report(new Notice.Committed(View.ZERO, ONE, Digest.sha256())));
        assertThat(happened).containsExactly("reply to 5/77", "report", "flush");
    }

    @Test
    void timersAreStartedAndStoppedInOrder() throws IOException {
        TimerId first = new TimerId(TimerId.Kind.STATUS, View.ZERO);
        TimerId second = new TimerId(TimerId.Kind.STATUS, new View(1));
        apply(
                new Effect.StartTimer(first, Duration.ZERO),
                new Effect.StartTimer(second, Duration.ZERO),
                new Effect.StopTimer(first));
        assertThat(timers.pollDue(System.nanoTime())).contains(second);
        assertThat(timers.pollDue(System.nanoTime())).isEmpty();
    }

    @Test
    void aNewEpochOfTheUsigIsReportedToTheProtocol() throws IOException {
        apply(new Effect.RenewUsig(3));
        assertThat(reported)
                .singleElement()
                .isInstanceOfSatisfying(
                        Event.UsigRenewed.class,
                        event -> assertThat(event.identity().epoch()).isEqualTo(3));
    }

    private void requireWorking() throws StoreException {
        if (broken) {
            throw new StoreException(StoreException.Reason.FAILED, "a test says so");
        }
    }

    private final class Rest implements EffectQueue.Store, EffectApplier.Handler {
        @Override
        public void persist(List<Effect.Persist> records) throws StoreException {
            requireWorking();
            happened.add("persist " + records.size());
        }

        @Override
        public void certify(Effect.Certify wanted) {
            happened.add("certify");
        }

        @Override
        public void discard(Effect.Discard discard) {
            happened.add("discard " + discard.stable().value());
        }

        @Override
        public void ended(Effect.EndEpoch end) {
            happened.add("next epoch");
        }

        @Override
        public Event.UsigRenewed renew(Effect.RenewUsig renewal) throws StoreException {
            requireWorking();
            return new Event.UsigRenewed(
                    new UsigIdentity("test", renewal.epoch(), Bytes.wrap(new byte[1]), Bytes.EMPTY));
        }

        @Override
        public void forService(Effect.ForService work) {
            happened.add("service");
        }

        @Override
        public void report(Notice notice) {
            happened.add("report");
        }

        @Override
        public void happened(Event event) {
            reported.add(event);
        }

        @Override
        public void failed(IOException cause) {
            happened.add("stop: " + cause.getMessage());
        }
    }

    private final class Recorder implements Outgoing {
        @Override
        public void send(ReplicaId to, Bytes frame) {
            happened.add("send " + to.value());
        }

        @Override
        public void broadcast(Bytes frame) {
            happened.add("broadcast");
        }

        @Override
        public void sendToClient(ClientId to, long session, Bytes frame) {
            happened.add("reply to " + to.value() + "/" + session);
        }

        @Override
        public void sendToAll(Bytes frame) {
            happened.add("send to all");
        }

        @Override
        public void answer(Connection connection, Bytes frame) {
            happened.add("answer");
        }

        @Override
        public void flush() {
            happened.add("flush");
        }

        @Override
        public ReplicaStatus describe(ProtocolStatus status) {
            throw new AssertionError("nobody asked");
        }
    }
}
