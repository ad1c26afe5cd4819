package example.readers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event.ReadDone;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ObjectSimulation;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredValue;
import dev.quorate.objects.Workload;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.SimulationResult;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.testing.LocalEffectsOnly;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReadersTest {
    private static final long SECOND = 1_000_000_000;

    private final SteppedService replica = new SteppedService(ObjectService.of(Shelf.class, Shelf.Stock::new));

    private static Consumer<Shelf> anyWrite(RandomGenerator random) {
        int key = random.nextInt(30);
        int value = random.nextInt(3);
        return switch (random.nextInt(20)) {
            case 0 -> Shelf::count;
            case 1 -> shelf -> shelf.tag(key == 0 ? "closed" : "t" + value, key);
            case 2, 3, 4, 5, 6, 7, 8 -> shelf -> shelf.remove(key);
            default -> shelf -> shelf.put(key, value);
        };
    }

    private static List<Consumer<Shelf>> allReads() {
        List<Consumer<Shelf>> reads = new ArrayList<>(List.of(shelf -> shelf.stray("t0"), Shelf::size, Shelf::fields));
        for (int key : new int[] {0, 1, 2, 14, 29}) {
            reads.add(shelf -> shelf.get(key));
            reads.add(shelf -> shelf.firstFrom(key, 2));
            reads.add(shelf -> shelf.lastBefore(key, 2));
            reads.add(shelf -> shelf.withValue(key));
        }
        return reads;
    }

    /** Linearizability rests on the second half. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aReaderGivesWhatTheServiceGaveAtItsPositionAndAtEveryOneSinceItsStamp(int seed) {
        Random random = new Random(seed);
        List<Effect.Read> reads = allReads().stream()
                .map(read -> replica.question(random.nextInt(4), read))
                .toList();
        List<List<Result>> truths = new ArrayList<>();
        Deque<int[]> open = new ArrayDeque<>();
        for (int position = 0; position < 300; position++) {
            truths.add(reads.stream()
                    .map(read -> replica.runner.read(read).result())
                    .toList());
            if (open.size() < 2) {
                open.add(new int[] {position, random.nextInt(reads.size())});
                replica.ask(reads.get(open.getLast()[1]));
            }
            replica.write(anyWrite(random));
            if (random.nextInt(4) > 0) {
                int[] asked = open.remove();
                ReadDone done = replica.finishRead();
                for (int at = (int) done.stamp().value(); at <= asked[0]; at++) {
                    assertThat(done.result()).isEqualTo(truths.get(at).get(asked[1]));
                }
                assertThat(done.stamp().value()).isLessThanOrEqualTo(asked[0]);
            }
        }
    }

    @Test
    void writesToOtherEntriesLeaveAStampAlone() {
        IntStream.of(10, 20, 30, 40).forEach(key -> replica.write(shelf -> shelf.put(key, key)));
        List<Consumer<Shelf>> reads = List.of(
                shelf -> shelf.get(20),
                shelf -> shelf.get(25),
                shelf -> shelf.firstFrom(15, 2),
                shelf -> shelf.lastBefore(35, 2),
                shelf -> shelf.withValue(20));
        List<Long> before = stampsOf(reads);
        assertThat(before).containsExactly(2L, 0L, 3L, 3L, 2L);

        IntStream.of(10, 14, 35, 40).forEach(key -> replica.write(shelf -> shelf.put(key, 0)));
        replica.write(shelf -> shelf.remove(10));
        assertThat(stampsOf(reads)).isEqualTo(before);
    }

    private List<Long> stampsOf(List<Consumer<Shelf>> reads) {
        return reads.stream().map(read -> replica.read(read).stamp().value()).toList();
    }

    @Test
    void anEntryThatCameAndWentChangesTheStamp() {
        replica.write(shelf -> shelf.put(1, 1));
        replica.write(shelf -> shelf.remove(1));
        replica.write(shelf -> shelf.put(2, 2));
        assertThat(replica.read(shelf -> shelf.get(1)).stamp().value()).isEqualTo(2);
    }

    @Test
    void aRestoredReplicaGivesTheSameStampThoughItsFieldsHoldOtherReferences() throws IOException {
        SteppedService restored = new SteppedService(ObjectService.of(Shelf.class, Shelf.Stock::new));
        replica.write(Shelf::open);
        restored.write(Shelf::count);
        ServiceRunner.PendingSnapshot snapshot =
                replica.runner.takeSnapshot(new Effect.TakeSnapshot(replica.position(), Bookkeeping.of(Bytes.EMPTY)));
        snapshot.storeMap();
        restored.runner.install(
                new Effect.InstallState(replica.position(), snapshot.write().image()));

        replica.write(Shelf::open);
        restored.write(Shelf::open);
        assertThat(restored.read(Shelf::fields)).isEqualTo(replica.read(Shelf::fields));
    }

    @Test
    void aLocalReadNamesItsPositionAndNotItsStamp() {
        replica.write(shelf -> shelf.put(1, 1));
        replica.write(shelf -> shelf.put(2, 2));
        replica.ask(new Effect.Read(
                new RequestId(new ClientId(0), 1, Read.FIRST_LOCAL), SteppedService.encode(shelf -> shelf.get(1))));
        replica.now = SECOND; // It has no rendezvous either.
        replica.write(shelf -> shelf.put(3, 3));
        assertThat(replica.finishRead().stamp().value()).isEqualTo(2);
    }

    @Test
    void replicasThatBeginALongReadAtDifferentPositionsAnswerItAtTheSameOne() {
        SteppedService later = new SteppedService(ObjectService.of(Shelf.class, Shelf.Stock::new));
        for (int key = 1; key <= 8; key++) {
            int written = key;
            for (SteppedService each : List.of(replica, later)) {
                each.now = key * SECOND / 20;
                each.write(shelf -> shelf.put(written, 0));
            }
            if (key <= 2) {
                SteppedService asked = key == 1 ? replica : later;
                asked.ask(asked.question(0, Shelf::size));
            }
        }
        ReadDone done = replica.finishRead();
        assertThat(done.stamp().value()).as("the first batch at 250 ms").isEqualTo(5);
        assertThat(later.finishRead()).isEqualTo(done);
    }

    @Test
    void aReadThatComesToTheMapLongAfterItsRendezvousGoesOn() {
        replica.write(shelf -> shelf.put(1, 0));
        replica.ask(replica.question(0, Shelf::size));
        replica.now = SECOND;
        replica.write(shelf -> shelf.put(2, 0));
        replica.now += SECOND;
        assertThat(replica.finishRead().stamp().value()).isEqualTo(1);
    }

    /** The first write after a pause is a rendezvous. Beginning again there could double a read's time, beyond its client's timeout. */
    @Test
    void aReadThatHasRunForLongBeforeItsRendezvousGoesOn() {
        replica.write(shelf -> shelf.put(1, 0));
        replica.ask(replica.question(0, Shelf::size));
        replica.now = 6 * SECOND;
        replica.write(shelf -> shelf.put(2, 0));

        assertThat(replica.finishRead().stamp().value()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatAReadDoesOnBeingStoppedHasNoEffect(boolean givesUp) {
        replica.write(shelf -> shelf.put(1, 0));
        Effect.Read read = replica.question(0, shelf -> shelf.carefulSize(givesUp));
        replica.ask(read);
        replica.now = SECOND / 4;
        replica.write(shelf -> shelf.put(2, 0));

        assertThat(replica.finishRead()).isEqualTo(replica.runner.read(read));
    }

    @Test
    void aClientLeavesOneReaderToTheOthers() {
        IntStream.range(0, 10).forEach(_ -> replica.ask(replica.question(0, Shelf::size)));
        assertThat(replica.begun).hasSize(2);
        replica.ask(replica.question(1, Shelf::size));
        assertThat(replica.begun).hasSize(3);
    }

    @Test
    void clientsTakeTurnsByTheTimeThatTheirReadsHaveTaken() {
        for (int client = 0; client < 2; client++) {
            for (int i = 0; i < 50; i++) {
                replica.ask(replica.question(client, Shelf::size));
            }
        }
        replica.now += SECOND / 10;
        replica.finishRead();
        replica.ask(replica.question(2, Shelf::size));
        IntStream.range(0, 4).forEach(_ -> replica.finishRead());
        assertThat(replica.answers).anyMatch(answer -> answer.read().client().value() == 2);
    }

    @Test
    void aReadThatOutlastsItsClientsTimeoutIsNamedAndThoseBehindItDoNotRun() {
        IntStream.range(0, 3).forEach(_ -> replica.ask(replica.question(1, Shelf::size)));
        replica.now += 10 * SECOND;
        assertThat(replica.steps.busyNanos()).isZero();
        replica.now += SECOND;
        assertThat(replica.steps.busyNanos()).isEqualTo(SECOND);
        assertThat(replica.steps.runningCall().orElseThrow().method()).contains("size");

        IntStream.range(0, 3).forEach(_ -> replica.finishRead());
        assertThat(replica.answers).extracting(ReadDone::isPostponed).containsExactly(false, false, true);
    }

    public interface Reports {
        long pay();

        @ReadOnly
        long report();
    }

    private static final class Gated implements Reports {
        private final StoredValue<Long> paid = new StoredValue<>();
        private final StoredValue<Long> reported = new StoredValue<>();
        private final transient Semaphore entered;
        private final transient Semaphore mayEnd;

        private Gated(Semaphore entered, Semaphore mayEnd) {
            this.entered = entered;
            this.mayEnd = mayEnd;
        }

        @Override
        public long pay() {
            paid.set(paid.get().orElse(0L) + 1);
            return paid.get().orElseThrow();
        }

        @Override
        public long report() {
            pass();
            return reported.get().orElse(7L);
        }

        @LocalEffectsOnly
        private void pass() {
            entered.release();
            mayEnd.acquireUninterruptibly();
        }
    }

    @Test
    void writesAndCheckpointsGoOnBesideALongRead() throws Exception {
        Semaphore entered = new Semaphore(0);
        Semaphore mayEnd = new Semaphore(0);
        try (TestCluster cluster = TestCluster.of(
                        () -> ObjectService.of(Reports.class, () -> new Gated(entered, mayEnd)))
                .limit(Limit.CHECKPOINT_INTERVAL, 8)
                .clients(2)
                .fastReads(true)
                .open()) {
            Reports reader = ObjectClient.of(Reports.class, cluster.client(0));
            Reports writer = ObjectClient.of(Reports.class, cluster.client(1));
            reader.pay(); // Connects.
            FutureTask<Long> report = new FutureTask<>(reader::report);
            Thread.ofPlatform().start(report);
            entered.acquire(3);
            IntStream.range(0, 40).forEach(_ -> writer.pay());
            assertThat(report).isNotDone();
            mayEnd.release(Integer.MAX_VALUE / 2);
            assertThat(report.get()).isEqualTo(7);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void simulatedReadsOutlastCheckpointsAndStates(Protocol protocol) {
        Simulation simulation = ObjectSimulation.of(
                        () -> ObjectService.of(Shelf.class, Shelf.Stock::new),
                        Workload.of(Shelf.class).calls((clients, random) -> {
                            // A stray change would stop a simulated replica.
                            List<Consumer<Shelf>> reads =
                                    allReads().subList(1, allReads().size());
                            (random.nextBoolean() ? anyWrite(random) : reads.get(random.nextInt(reads.size())))
                                    .accept(clients.client(0));
                        }))
                .inOneJvm()
                .protocol(protocol)
                .with(Feature.FAST_READS, Feature.LOCAL_READS, Feature.CHANGES);
        List<Situation> missed = new ArrayList<>(
                List.of(Situation.FAST_READ, Situation.READ_OUTLASTS_CHECKPOINTS, Situation.READ_OUTLASTS_INSTALL));
        for (int seed = 0; seed < 8 || (seed < 30 && !missed.isEmpty()); seed++) {
            SimulationResult run = simulation.run(seed).requireHolds();
            missed.removeIf(situation -> run.coverage().ofMark(situation) > 0);
        }
        assertThat(missed).isEmpty();
    }
}
