package dev.quorate.simulator.byzantine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.workload.SimService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In MinBFT, too, a lie is worth something only if it is believed. */
final class MinBftLiesTest {
    private static final ReplicaId LIAR = new ReplicaId(0);
    private static final int TIMES = 300;

    private final Members members =
            Members.create(new Seed(1), Protocol.MINBFT, SimulatedSignatures.NAME, 3, 1, Limits.defaults());
    private final SimulatedUsigs usigs = new SimulatedUsigs(3, new Randomness(1));
    private final MessageValidator validator = validator(members.config());
    private final Loot loot = new Loot();
    private final Adversary adversary =
            new Adversary(members.config(), LIAR, members.replicas().get(LIAR.value()), usigs, loot, new Randomness(7));

    /** Of another replica. */
    private MessageValidator validator(ClusterConfig config) {
        return ReplicaCore.create(
                        config,
                        members.replicas().get(1),
                        new SimService(),
                        Optional.of(usigs.of(new ReplicaId(1), config)))
                .validator();
    }

    private boolean isBelieved(Outgoing said) {
        return isBelieved(said, validator);
    }

    private static boolean isBelieved(Outgoing said, MessageValidator validator) {
        return validator.validate(said.frame(), new Peer.OfReplica(LIAR)) instanceof Validation.Accepted;
    }

    private List<Outgoing> idle(Behaviour behaviour) {
        List<Outgoing> all = new ArrayList<>();
        for (int i = 0; i < TIMES; i++) {
            all.addAll(behaviour.idle(adversary));
        }
        assertThat(all).isNotEmpty();
        return all;
    }

    private List<Outgoing> believed(Behaviour behaviour) {
        List<Outgoing> all = idle(behaviour);
        assertThat(all).allMatch(this::isBelieved);
        return all;
    }

    private Verified<Request> request(long number) {
        RequestId id = new RequestId(new ClientId(0), 1, number);
        return Adversary.sealer(members.config(), 0, members.clients().get(0), SimulatedUsigs.forged(0))
                .seal(new Request(id, Bytes.EMPTY));
    }

    private Verified<MinPrepare> proposal(long at) {
        Batch batch = Batches.of(List.of(request(at)), 5, Bytes.EMPTY, Bytes.EMPTY);
        return adversary
                .sealer()
                .seal(new MinPrepare(LIAR, View.ZERO, new SequenceNumber(at), batch.digest(), 0, Optional.of(batch)));
    }

    /** What is said besides the proposals themselves. */
    private List<Outgoing> besides(Behaviour behaviour) {
        List<Outgoing> besides = new ArrayList<>();
        for (long at = 1; at <= TIMES; at++) {
            Verified<MinPrepare> proposal = proposal(at);
            Outgoing original = Outgoing.of(new Peer.OfReplica(new ReplicaId(1)), proposal);
            List<Outgoing> said = new ArrayList<>(behaviour.send(original, adversary));
            assertThat(said.remove(original)).isTrue();
            for (Outgoing other : said) {
                assertThat(other.message().orElseThrow().ui().place())
                        .isGreaterThan(proposal.ui().place());
                assertThat(other.as(MinPrepare.class).orElseThrow().sequenceNumber())
                        .isEqualTo(new SequenceNumber(at + 1));
            }
            besides.addAll(said);
        }
        assertThat(besides).isNotEmpty();
        return besides;
    }

    @Test
    void oldRequestsAreProposedBehindWhatIsProposed() {
        loot.add(request(1));

        assertThat(besides(new Repropose(false, false))).allMatch(this::isBelieved);
    }

    @Test
    void anyTurnForTimersIsValid() {
        loot.add(request(1));

        assertThat(besides(new Repropose(false, false)))
                .allMatch(this::isBelieved)
                .map(said ->
                        said.as(MinPrepare.class).flatMap(MinPrepare::batch).orElseThrow())
                .map(batch -> batch.values().timerTurn())
                .contains(0, 1, Integer.MAX_VALUE);
    }

    @Test
    void forgedRequestsAreProposedToo() {
        loot.add(request(1));

        assertThat(besides(new Repropose(true, false))).noneMatch(this::isBelieved);
    }

    @Test
    void wrongTimesAreValid() {
        loot.add(request(1));

        assertThat(besides(new Repropose(false, true)))
                .allMatch(this::isBelieved)
                .map(said -> said.as(MinPrepare.class)
                        .orElseThrow()
                        .batch()
                        .orElseThrow()
                        .values()
                        .timeMillis())
                .anyMatch(time -> time < 5)
                .anyMatch(time -> time > 5 && time < 100_000)
                .anyMatch(time -> time > 1L << 60);
    }

    @Test
    void certificatesWithPinnedStreamsAreValid() {
        List<Outgoing> certificates = certificates(StreamLies.Positions.FIRST);

        assertThat(certificates).allMatch(this::isBelieved);
        assertThat(certificates)
                .flatMap(said ->
                        said.as(Stable.class).orElseThrow().certificate().checkpoints())
                .map(Signed::message)
                .filteredOn(checkpoint -> checkpoint.replica().equals(LIAR))
                .isNotEmpty()
                .allSatisfy(checkpoint -> assertThat(checkpoint.streams()).containsOnly(StreamPosition.FIRST));
    }

    /** Everybody knows from the configuration which USIGs there are. */
    @Test
    void viewChangesOfInventedUsigsAreNotBelieved() {
        assertThat(certificates(StreamLies.Positions.OF_INVENTED_EPOCHS)).noneMatch(this::isBelieved);
    }

    /** Those that the liar makes of what another one says, and itself. */
    private List<Outgoing> certificates(StreamLies.Positions positions) {
        Sealer other = Adversary.sealer(members.config(), 1, members.replicas().get(1), usigs.of(new ReplicaId(1)));
        Checkpoint truth = new Checkpoint(
                new ReplicaId(1),
                new SequenceNumber(members.config().limits().get(Limit.CHECKPOINT_INTERVAL)),
                Digest.sha256(Bytes.EMPTY),
                Collections.nCopies(3, new StreamPosition(7, Optional.empty())));
        Behaviour behaviour = new StreamLies.InCheckpoints(positions);
        behaviour.received(other.seal(truth), adversary);
        return idle(behaviour);
    }

    @Test
    void farVotesAreValid() {
        assertThat(believed(new Meddling.FloodFuture()))
                .map(said -> said.as(MinPrepare.class).orElseThrow())
                .anyMatch(vote -> vote.view().number() > 1L << 50)
                .anyMatch(vote -> vote.sequenceNumber().value() > 1L << 50);
    }

    @Test
    void demandsAreValid() {
        List<Outgoing> demands = believed(new ViewChangeLies.Spam());

        assertThat(demands)
                .anyMatch(said -> said.as(MinViewChange.class)
                        .filter(left -> left.view().equals(new View(1)))
                        .isPresent());
        assertThat(demands)
                .anyMatch(said -> said.as(ReqViewChange.class)
                        .filter(demand -> demand.view().number() > 1L << 50)
                        .isPresent());
    }

    @Test
    void inTheNextEpochNobodyBelievesTheOldUsig() {
        Bytes renewed = usigs.renew(LIAR, 1).encode();
        Bytes nonce = Bytes.wrap(new byte[Rejoin.NONCE_BYTES]);
        ClusterConfig next = members.config()
                .followedBy(
                        Renewal.of(members.config()).with(LIAR, nonce, renewed).encode(),
                        new SequenceNumber(64),
                        Digest.sha256(Bytes.EMPTY));
        Adversary later =
                new Adversary(next, LIAR, members.replicas().get(LIAR.value()), usigs, loot, new Randomness(7));
        MessageValidator everybody = validator(next);

        Behaviour behaviour = new OldUsig();
        Set<Long> believed = new TreeSet<>();
        Set<Long> refused = new TreeSet<>();
        for (long view = 1; view <= TIMES; view++) {
            Outgoing own = Outgoing.of(
                    new Peer.OfReplica(new ReplicaId(1)), later.sealer().seal(new MinViewChange(LIAR, new View(view))));
            for (Outgoing said : behaviour.send(own, later)) {
                long epoch = said.message().orElseThrow().ui().epoch();
                (isBelieved(said, everybody) ? believed : refused).add(epoch);
            }
        }
        assertThat(believed).containsExactly(1L);
        assertThat(refused).containsExactly(0L);
    }

    @Test
    void votesWithTheOldUsigForWhatOthersPropose() {
        Behaviour behaviour = new OldUsig();
        usigs.renew(LIAR, 1);
        MinPrepare of = new MinPrepare(
                new ReplicaId(1),
                new View(1),
                new SequenceNumber(1),
                Batches.nullBatch().digest(),
                1,
                Optional.of(Batches.nullBatch()));
        Verified<MinPrepare> proposal = Adversary.sealer(
                        members.config(), 1, members.replicas().get(1), usigs.of(new ReplicaId(1)))
                .seal(of);
        List<Outgoing> votes = new ArrayList<>();
        for (int i = 0; i < TIMES; i++) {
            votes.addAll(behaviour.received(proposal, adversary));
        }

        assertThat(votes).isNotEmpty().allMatch(this::isBelieved).allSatisfy(vote -> {
            assertThat(vote.as(MinCommit.class)).isPresent();
            assertThat(vote.message().orElseThrow().ui().epoch()).isZero();
        });
    }

    @Test
    @Tag("long")
    void eachLieIsToldInSomeRunAndSurvived() {
        Set<LieDetector.Lie> told = EnumSet.noneOf(LieDetector.Lie.class);
        Simulation simulation = Simulation.ofRegisters().mild().protocol(Protocol.MINBFT);
        Iterator<Long> seeds = LongStream.range(0, 1_000)
                .filter(seed -> simulation.plan(seed).faulty().stream()
                        .anyMatch(liar -> !liar.kinds().isEmpty()))
                .iterator();
        while (seeds.hasNext() && told.size() < LieDetector.Lie.values().length) {
            LieDetector everybody = new LieDetector();
            simulation.cores(everybody).run(seeds.next()).requireHolds();
            told.addAll(everybody.told());
        }
        assertThat(told).containsExactlyInAnyOrder(LieDetector.Lie.values());
    }
}
