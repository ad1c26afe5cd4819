package dev.quorate.core.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Epoch;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Inspect;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.runtime.TestPlatform;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.SignerException;
import dev.quorate.crypto.custody.ExternalSigner;
import dev.quorate.usig.UsigBudget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The driver around a protocol that wants what a test says. */
class ReplicaDriverTest {
    private static final SequenceNumber ONE = new SequenceNumber(1);
    private static final Event CAUSE = new Event.PeerConnected(new ReplicaId(1));
    private static final Effect PERSIST = new Effect.Persist(ONE, Bytes.EMPTY);
    private static final Effect REPORT = new Effect.Report(new Notice.Committed(View.ZERO, ONE, Digest.sha256()));
    private static final Peer PEER = new Peer.OfReplica(new ReplicaId(1));

    private final ConfigAndKeys keys = ConfigAndKeys.of(Protocol.MINBFT, 3, 1, Limits.defaults());
    private final Verified<Commit> commit =
            keys.replicaSealer(0).seal(new Commit(new ReplicaId(0), View.ZERO, ONE, Digest.sha256()));
    private final Effect broadcast = new Effect.Broadcast(commit);
    private final Verified<Reply> reply = keys.replicaSealer(1)
            .seal(new Reply(
                    new ReplicaId(1), View.ZERO, new RequestId(new ClientId(0), 77, 1), Result.ok(Bytes.EMPTY)));

    private final Deque<List<Effect>> wanted = new ArrayDeque<>();
    private final List<Event> handled = new ArrayList<>();
    private final List<Effect> observed = new ArrayList<>();
    private final List<String> happened = new ArrayList<>();
    private final TestStore store = new TestStore();
    private final TestUsigs.Counter counter = TestUsigs.of(0);
    /** What follows the jobs that were performed while the host was slow. */
    private final Deque<Runnable> afterJobs = new ArrayDeque<>();

    private List<Network.KeyRefusal> refusals = List.of();
    private boolean isSlow;
    private boolean isBroken;
    private long clockMillis;
    private int statuses;
    private ReplicaDriver driver;
    private Rounds rounds;

    @BeforeEach
    void start() throws IOException {
        ReplicaObserver observer = new ReplicaObserver() {
            @Override
            public void applied(ReplicaId self, Effect effect) {
                observed.add(effect);
            }
        };
        driver = new ReplicaDriver(
                new Obedient().open(keys.config(), keys.replica(0), store, true), new Recorder(), observer);
        driver.connect();
        driver.begin();
        happened.clear();
        handled.clear();
    }

    private void want(Effect... effects) {
        wanted.add(List.of(effects));
        rounds.post(CAUSE);
    }

    private void apply(Effect... effects) {
        want(effects);
        driver.runRound();
    }

    @Test
    void theEffectsOfARoundArePersistedAndFlushedTogether() {
        want(PERSIST, broadcast);
        want(PERSIST, new Effect.Send(new ReplicaId(2), commit));
        driver.handleWork();
        assertThat(happened).isEmpty();
        assertThat(driver.effectsMayBlock()).isTrue();

        driver.applyEffects();

        assertThat(happened).containsExactly("WRITE_LOG", "broadcast", "send 2", "flush");
        assertThat(store.records()).hasSize(2);
        assertThat(handled).containsExactly(new Event.ClockRead(0), CAUSE, CAUSE, new Event.Drained(0));
    }

    /** Policy restores it, and could name any channel as its source. */
    @Test
    void aMessageThatOnlyAChannelAuthenticatesIsNeverTakenFromStripes() {
        Verified<Stripe> last = keys.replicaSealer(1)
                .seal(new Stripe(new ReplicaId(1), new View(1), ONE, 1, 0, Bytes.wrap(new byte[1])));

        rounds.add(new Work.Restored(last, new Validation.Accepted(commit)), true);
        driver.runRound();

        assertThat(handled).isNotEmpty().noneMatch(Event.Received.class::isInstance);
    }

    @Test
    void withoutRecordsNothingIsPersisted() {
        apply(new Effect.SendToClient(new ClientId(5), 77, reply), REPORT);

        assertThat(happened).containsExactly("reply to 5/77", "report", "flush");
    }

    @Test
    void whatFollowsARecordWaitsForTheDiskAndSoDoesTheNextRound() {
        isSlow = true;
        apply(REPORT, PERSIST, broadcast);
        apply(REPORT);
        assertThat(happened).containsExactly("report", "WRITE_LOG");
        assertThat(driver.hasWork()).isFalse();

        afterJobs.remove().run();

        assertThat(happened).endsWith("broadcast", "flush");
        assertThat(driver.hasWork()).isTrue();
    }

    @Test
    void discardedIsWhatWasKeptBefore() {
        Bytes later = Bytes.wrap(new byte[1]);

        apply(
                PERSIST,
                new Effect.Persist(new SequenceNumber(9), later),
                new Effect.Discard(new SequenceNumber(5)),
                broadcast);

        assertThat(store.records()).containsExactly(later);
        assertThat(happened).containsExactly("WRITE_LOG", "WRITE_LOG", "broadcast", "flush");
    }

    @Test
    void d4IfTheRecordsCannotBeKeptTheReplicaStopsAndWhatFollowsThemStays() {
        isBroken = true;

        apply(PERSIST, broadcast, new Effect.SendToClient(new ClientId(5), 77, reply));

        assertThat(happened).containsExactly("WRITE_LOG");
    }

    @Test
    void whatWaitsForTheDiskAtTheEndDoesNotHappen() {
        isSlow = true;
        apply(PERSIST, broadcast, new Effect.Discard(new SequenceNumber(5)));
        CompletableFuture<ReplicaStatus> status = driver.status();

        driver.end();
        afterJobs.remove().run();

        assertThat(happened).containsExactly("WRITE_LOG");
        assertThat(status.join().health()).isEqualTo(ReplicaHealth.STOPPED);
    }

    @Test
    void ifTheUsigCannotBeRenewedTheReplicaStops() {
        isBroken = true;

        apply(new Effect.RenewUsig(3), broadcast);

        assertThat(happened).containsExactly("RENEW_USIG");
    }

    @Test
    void aNewGenerationOfTheUsigIsReportedToTheProtocol() {
        apply(new Effect.RenewUsig(3));
        driver.runRound();

        assertThat(handled).contains(new Event.UsigRenewed(TestUsigs.of(0, 3).identity()));
    }

    @Test
    void theObserverHearsOfEachEffectOnceAndInTheOrderInWhichTheyHappen() {
        apply(broadcast, PERSIST, REPORT);

        assertThat(observed).containsExactly(broadcast, PERSIST, REPORT);
    }

    @Test
    void ofAHaltTheObserverHearsWhatIsReportedAndTheHalt() {
        Effect halt = new Effect.Halt("a test says so");

        apply(broadcast, REPORT, PERSIST, halt);

        assertThat(happened).containsExactly("report", "halt: a test says so");
        assertThat(observed).containsExactly(REPORT, halt);
        assertThat(driver.isRunning()).isFalse();
    }

    @Test
    void timersAreStartedAndStoppedInOrder() {
        TimerId first = new TimerId(TimerId.Kind.STATUS, View.ZERO);
        TimerId second = new TimerId(TimerId.Kind.STATUS, new View(1));
        Duration delay = Duration.ofMillis(5);

        apply(new Effect.StartTimer(first, delay), new Effect.StartTimer(second, delay), new Effect.StopTimer(first));
        assertThat(driver.nextDueNanos()).isEqualTo(delay.toNanos());
        clockMillis = 5;
        driver.runRound();

        assertThat(handled)
                .filteredOn(Event.TimerFired.class::isInstance)
                .containsExactly(new Event.TimerFired(second));
    }

    @Test
    void theEndOfTheEpochIsToldToEverybodyAndNothingOfItReachesTheNext() {
        Rounds before = rounds;

        endEpoch();
        before.post(CAUSE);
        driver.runRound();

        assertThat(happened).startsWith("broadcast", "send to clients", "flush", "end", "ENTER_EPOCH");
        assertThat(handled).containsOnlyOnce(CAUSE).last().isInstanceOf(Event.Started.class);
        assertThat(rounds.epoch().membership().config().epoch().isFirst()).isFalse();
    }

    @Test
    void aPeerInTheEpochBeforeIsToldAgainAfterAPauseThatFitsTheBytes() {
        long bytesOfAll = (long) keys.config().n() * endEpoch().length();
        Inbox inbox = rounds.inbox(new From(PEER));

        inbox.receive(reply.frame());
        clockMillis = bytesOfAll / 25 - 1;
        inbox.receive(reply.frame());
        assertThat(happened).containsOnlyOnce("answer");
        clockMillis++;
        inbox.receive(reply.frame());

        assertThat(happened).endsWith("answer", "answer");
    }

    @Test
    void allInspectsOfARoundShareOneStatus() {
        Inbox inbox = rounds.inbox(new From(new Peer.OfClient(new ClientId(0))));
        Bytes inspect =
                keys.clientSealer(0).seal(new Inspect(new ClientId(0), 1)).frame();
        statuses = 0;

        for (int round = 1; round <= 2; round++) {
            for (int i = 0; i < 100; i++) {
                inbox.receive(inspect);
            }
            driver.runRound();

            assertThat(statuses).isEqualTo(round);
            assertThat(happened).filteredOn("answer"::equals).hasSize(100 * round);
        }
    }

    @Test
    void aReplyIsNotForReplicas() {
        Validation validation = rounds.inbox(new From(PEER)).screen(reply.frame(), new Validation.Accepted(reply));

        assertThat(validation).isInstanceOf(Validation.Rejected.class);
    }

    @Test
    void aUiThatWaitsForAnEmptyReserveIsNoReasonForARestart() {
        isSlow = true;
        apply(new Effect.Certify(Digest.sha256()));
        clockMillis += 300_000;
        apply();

        counter.setBudget(new UsigBudget(-1000, 5000, 1000));
        assertThat(driver.health().health()).as("it has no peers").isEqualTo(ReplicaHealth.NO_QUORUM);
        counter.setBudget(new UsigBudget(-999, 5000, 1000));
        assertThat(driver.health().health()).isEqualTo(ReplicaHealth.HUNG);
    }

    @Test
    void aSignersOutageDoesNotCountTowardsAHang(@TempDir Path directory) throws Exception {
        ExternalKey key = new ExternalKey(
                "ssh-agent:" + directory.resolve("missing"),
                keys.config().replicas().get(0).key().encoded(),
                Duration.ofMinutes(1));
        ExternalSigner signer = ExternalSigner.of(key, SignatureScheme.named(SignatureScheme.DEFAULT));
        assertThatThrownBy(signer::test).isInstanceOf(SignerException.class);
        clockMillis += 1000;
        apply();
        driver.health().enter(keys.config(), Optional.of(signer));
        clockMillis += 300_000;
        driver.health().logChange("replica 0");
        assertThat(driver.health().health()).isEqualTo(ReplicaHealth.NO_SIGNER);

        driver.health().enter(keys.config(), Optional.empty()); // The failure is over, but the round is not.
        clockMillis += 60_000;
        assertThat(driver.health().health()).isEqualTo(ReplicaHealth.BLOCKED);
        clockMillis++;
        assertThat(driver.health().health()).isEqualTo(ReplicaHealth.HUNG);
    }

    @Test
    void aUsigThatHangsInAnIdleReplicaIsNamed() {
        counter.onInspection(() -> {
            clockMillis += 6_000;
            apply();
            driver.health().logChange("replica 0");
        });
        Logger logger = (Logger) LoggerFactory.getLogger(HealthMonitor.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            driver.disk().inspect();
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains("(blocked): its USIG has not answered for 6 s"));
        assertThat(driver.health().health()).as("once it has answered").isEqualTo(ReplicaHealth.NO_QUORUM);
    }

    @Test
    void aSpentBudgetAndReserveAreLoggedOnceUntilTheBudgetIsAmpleAgain() {
        counter.setBudget(new UsigBudget(32, 32, 1000));
        for (int at = 1; at <= 128; at++) {
            // Client 4 has more batches in all, but client 7 has the recent ones. Two requests in a batch count once.
            RequestId request = new RequestId(new ClientId(at <= 96 ? 4 : 7), 1, at);
            Effect executed = new Effect.Report(new Notice.RequestExecuted(request, new SequenceNumber(at)));
            apply(executed, executed);
        }
        Logger logger = (Logger) LoggerFactory.getLogger(UsigSteps.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            for (long left : new long[] {1, 0, 1, 0, -1000, -999, -1000, UsigBudget.MARGIN, 0}) {
                counter.setBudget(new UsigBudget(left, 5000, 1000));
                driver.usig().inspect();
            }
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .satisfiesExactly(
                        line -> assertThat(line)
                                .contains(
                                        "has spent the budget of its USIG",
                                        "--usig-setting",
                                        "client 7, with requests in 75 %"),
                        line -> assertThat(line).contains("has spent the reserve"),
                        line -> assertThat(line).contains("has spent the budget"));
    }

    @Test
    void ticksGoOnWhileARoundWaitsForTheStore() {
        isSlow = true;
        apply(PERSIST, broadcast);

        driver.tick();

        assertThat(happened).containsExactly("WRITE_LOG", "INSPECT_USIG", "INSPECT_STORE");
    }

    @Test
    void aReplicaThatIsCutOffBelievesOnlyEnoughRefusalsFromLaterEpochs() {
        long later =
                ClusterChange.of(keys.config()).fastReads(true).next().epoch().code();
        refusals = List.of(new Network.KeyRefusal(later, true), new Network.KeyRefusal(Epoch.FIRST.code(), true));
        clockMillis += 60_000;
        driver.tick();
        assertThat(driver.isRunning()).isTrue();

        refusals = List.of(new Network.KeyRefusal(later, true), new Network.KeyRefusal(later, false));
        driver.tick();

        assertThat(driver.isRunning()).isFalse();
        assertThat(happened).last().asString().contains("no longer knows its key");
    }

    /** Returns the HANDOVER. */
    private Bytes endEpoch() {
        ClusterConfig next = ClusterChange.of(keys.config())
                .limit(Limit.MAX_BATCH_REQUESTS, 7)
                .next();
        Verified<Checkpoint> last =
                keys.replicaSealer(0).seal(new Checkpoint(new ReplicaId(0), new SequenceNumber(64), Digest.sha256()));
        Verified<Handover> handover = keys.replicaSealer(0)
                .seal(new Handover(
                        new ReplicaId(0),
                        new StableCertificate(List.of(last.signed())),
                        Bytes.wrap(next.toYaml().getBytes(StandardCharsets.UTF_8))));
        apply(new Effect.EndEpoch(handover, new Event.Recovered(new TreeMap<>(), List.of(), false, false)), broadcast);
        return handover.frame();
    }

    private final class From implements Inbox.Channel {
        private final Peer peer;

        private From(Peer peer) {
            this.peer = peer;
        }

        @Override
        public Peer peer() {
            return peer;
        }

        @Override
        public void answer(Bytes frame) {
            happened.add("answer");
        }
    }

    private final class Obedient extends TestPlatform {
        private Obedient() {
            super(counter);
        }

        @Override
        public ReplicaCore core(
                ClusterConfig config, Identity identity, ReplicatedService service, Optional<ReplicaUsig> usig) {
            ReplicaCore real = super.core(config, identity, service, usig);
            ReplicaProtocol protocol = new ReplicaProtocol() {
                @Override
                public List<Effect> handle(Event event) {
                    handled.add(event);
                    return event.equals(CAUSE) ? wanted.remove() : List.of();
                }

                @Override
                public ProtocolStatus status() {
                    statuses++;
                    return real.protocol().status();
                }
            };
            return new ReplicaCore(real.id(), real.validator(), protocol, real.service(), real.sealer());
        }
    }

    private final class Recorder extends MemoryHost implements Network {
        private Recorder() {
            super("the replica", () -> clockMillis);
        }

        @Override
        public void run(Job job, Step step) {
            happened.add(job.name());
            if (isBroken) {
                driver.end();
            } else {
                super.run(job, () -> {
                    Runnable then = step.perform();
                    return isSlow ? () -> afterJobs.add(then) : then;
                });
            }
        }

        @Override
        public Network enter(Rounds next) {
            rounds = next;
            return this;
        }

        @Override
        public void report(Notice notice) {
            happened.add("report");
        }

        @Override
        public void halted(String reason) {
            happened.add("halt: " + reason);
        }

        @Override
        public void send(ReplicaId to, Verified<? extends Message> message) {
            happened.add("send " + to.value());
        }

        @Override
        public void broadcast(Verified<? extends Message> message) {
            happened.add("broadcast");
        }

        @Override
        public void sendToClient(ClientId to, long session, Verified<? extends Message> message) {
            happened.add("reply to " + to.value() + "/" + session);
        }

        @Override
        public void sendToClients(Verified<? extends Message> message) {
            happened.add("send to clients");
        }

        @Override
        public List<KeyRefusal> askPeers() {
            return refusals;
        }

        @Override
        public void flush() {
            happened.add("flush");
        }

        @Override
        public void end() {
            happened.add("end");
        }

        @Override
        public Figures figures() {
            return new Figures(List.of());
        }
    }
}
