package dev.quorate.simulator.broken;

import static dev.quorate.simulator.byzantine.ByzantineKind.BREAKS_ORDER;
import static dev.quorate.simulator.byzantine.ByzantineKind.CONFUSES_VIEWS;
import static dev.quorate.simulator.byzantine.ByzantineKind.EQUIVOCATES;
import static dev.quorate.simulator.byzantine.ByzantineKind.FORGES_REQUESTS;
import static dev.quorate.simulator.byzantine.ByzantineKind.LIES_ABOUT_STREAMS;
import static dev.quorate.simulator.byzantine.ByzantineKind.LIES_IN_CHECKPOINTS;
import static dev.quorate.simulator.byzantine.ByzantineKind.MUTATES;
import static dev.quorate.simulator.byzantine.ByzantineKind.VOTES_OUT_OF_TURN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorate.core.Protocol;
import dev.quorate.core.minbft.MinBftParts;
import dev.quorate.core.pbft.PbftParts;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.SimulationResult;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.CoreFactory;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The checkers are worth something only if they notice mistakes: each variant has one, and must not get away with it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
final class BrokenProtocolsTest {
    private static final int MAX_RUNS = 30;

    private static final Predicate<RunPlan> ANY = Objects::nonNull;
    private static final Predicate<RunPlan> CHANGES = BrokenProtocolsTest::hasChanges;

    private static boolean hasChanges(RunPlan plan) {
        return !plan.changes().isEmpty();
    }

    /** The first primary is faulty, and its successor may see a vote without the proposal. */
    private static boolean mayLoseProposals(RunPlan plan) {
        return plan.replicas() >= 5
                && plan.conditions().loss() >= 0.05
                && plan.faulty().stream().anyMatch(replica -> replica.id().value() == 0);
    }

    /** Some mistakes show only in how a replica treats a lie. */
    private static Predicate<RunPlan> liar(ByzantineKind kind) {
        return plan ->
                plan.faulty().stream().anyMatch(replica -> replica.kinds().contains(kind));
    }

    static Stream<Arguments> variants() {
        return Stream.concat(ofPbft(), ofMinBft());
    }

    private static Stream<Arguments> ofPbft() {
        return Stream.of(
                pbft("certificate quorum one too small", ANY, BrokenParts.SmallQuorum::new),
                pbft("one replica is believed", ANY, BrokenParts.CredulousReplicas::new),
                pbft("votes counted twice", ANY, BrokenParts.RepeatedVotes::new),
                pbft("votes for different batches counted together", liar(EQUIVOCATES), BrokenParts.MixedVotes::new),
                pbft("executes what is proposed", ANY, () -> new BrokenParts.ExecutesEarly(0)),
                pbft("executes with one PREPARE", ANY, () -> new BrokenParts.ExecutesEarly(1)),
                pbft("executes what is prepared", ANY, () -> new BrokenParts.ExecutesEarly(2)),
                pbft("session table not checked", ANY, BrokenParts.ForgetfulSessions::new),
                pbft("an epoch begins without sessions", CHANGES, BrokenParts.NewSessions::new),
                pbft("executes beyond the end of an epoch", CHANGES, BrokenParts.NoEnd::new),
                pbft("checkpoint roots not compared", liar(LIES_IN_CHECKPOINTS), BrokenParts.AnyRoot::new),
                pbft("a new view begins empty", ANY, BrokenParts.EmptyNewView::new),
                pbft("a new view begins with what one replica says", ANY, BrokenParts.OneSidedNewView::new),
                onPbft("votes at once after it has forgotten", ANY, BrokenCores.votingAtOnce()),
                onPbft("the store loses its last record", ANY, BrokenStores.cutting()),
                onPbft("one reply is enough for a client", ANY, BrokenCores.credulousClients()),
                onPbft("reads overtake their session's writes", RunPlan::fastReads, BrokenCores.overtakingReads()),
                onPbft("writes overtake their session's reads", RunPlan::fastReads, BrokenCores.overtakingWrites()),
                onPbft("no retransmission", ANY, BrokenCores.withoutRetransmission()),
                onPbft("throws at a huge number", ANY, BrokenCores.fragile()),
                variant(
                        "signatures not verified",
                        liar(FORGES_REQUESTS),
                        s -> s.signatures(UnverifiedSignatures.NAME)));
    }

    /** Those that are rare in the swarm are in scripts. */
    private static Stream<Arguments> ofMinBft() {
        return Stream.of(
                minbft("certificate quorum one too small", ANY, BrokenMinParts.SmallQuorum::new),
                minbft("session table not checked", ANY, BrokenMinParts.ForgetfulSessions::new),
                minbft("an epoch begins without sessions", CHANGES, BrokenMinParts.NewSessions::new),
                minbft("executes beyond the end of an epoch", CHANGES, BrokenMinParts.NoEnd::new),
                minbft("checkpoint roots not compared", liar(LIES_IN_CHECKPOINTS), BrokenMinParts.AnyRoot::new),
                minbft("gaps accepted", ANY, BrokenMinParts.AcceptsGaps::new),
                minbft("starts ignore open votes", ANY, BrokenMinParts.NothingConcerns::new),
                minbft("a stream begins at anybody's word", liar(LIES_ABOUT_STREAMS), BrokenMinParts.AnybodysWord::new),
                minbft("votes count in any view", liar(VOTES_OUT_OF_TURN), BrokenMinParts.VotesInAnyView::new),
                minbft("a sender may go back", liar(CONFUSES_VIEWS), BrokenMinParts.GoesBack::new),
                minbft("proposals count in any order", liar(BREAKS_ORDER), BrokenMinParts.AnyOrder::new),
                minbft("a view rests on too few replicas", ANY, BrokenMinParts.FewLeft::new),
                minbft("one ACCEPT begins a view", ANY, BrokenMinParts.OneAccepts::new),
                minbft(
                        "a new primary names what it cannot propose",
                        BrokenProtocolsTest::mayLoseProposals,
                        BrokenMinParts.NamesWithoutBatches::new),
                onMinBft("a counter may be given twice", liar(MUTATES), BrokenCores.unverifiedUis()),
                onMinBft("votes at once after it has forgotten", ANY, BrokenCores.votingAtOnce()),
                onMinBft("no retransmission", ANY, BrokenCores.withoutRetransmission()));
    }

    private static Arguments pbft(String name, Predicate<RunPlan> fits, Supplier<PbftParts> parts) {
        return onPbft(name, fits, BrokenCores.replicas(parts));
    }

    private static Arguments minbft(String name, Predicate<RunPlan> fits, Supplier<MinBftParts> parts) {
        return onMinBft(name, fits, BrokenCores.minbft(parts));
    }

    private static Arguments onPbft(String name, Predicate<RunPlan> fits, CoreFactory cores) {
        return variant(name, fits, simulation -> simulation.cores(cores));
    }

    private static Arguments onMinBft(String name, Predicate<RunPlan> fits, CoreFactory cores) {
        return variant("MinBFT: " + name, fits, s -> s.protocol(Protocol.MINBFT).cores(cores));
    }

    /** @param fits whether a run can show the mistake; other seeds are skipped */
    private static Arguments variant(String name, Predicate<RunPlan> fits, UnaryOperator<Simulation> change) {
        return arguments(name, fits, change);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("variants")
    void isCaught(String name, Predicate<RunPlan> fits, UnaryOperator<Simulation> change) {
        Simulation broken = change.apply(Simulation.ofRegisters().mild());

        Optional<SimulationResult> caught = LongStream.range(0, 10_000)
                .filter(seed -> fits.test(broken.plan(seed)))
                .limit(MAX_RUNS)
                .mapToObj(broken::run)
                .filter(result -> result.violation().isPresent())
                .findFirst();

        assertThat(caught).as("a violation within " + MAX_RUNS + " runs").isPresent();
        System.out.printf(
                "%s: %s at seed %s%n",
                name,
                caught.get().violation().orElseThrow().invariant(),
                caught.get().seed());
    }
}
