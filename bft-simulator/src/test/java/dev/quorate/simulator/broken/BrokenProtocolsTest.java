package dev.quorate.simulator.broken;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorate.core.Protocol;
import dev.quorate.core.minbft.MinBftParts;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.SimulationResult;
import dev.quorate.simulator.node.CoreFactory;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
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
    private static final int MAX_SEEDS = 400;

    static Stream<Arguments> variants() {
        return Stream.concat(ofPbft(), ofMinBft());
    }

    private static Stream<Arguments> ofPbft() {
        return Stream.of(
                cores("certificate quorum one too small", 0, BrokenCores.replicas(BrokenParts.SmallQuorum::new)),
                cores("votes counted twice", 0, BrokenCores.replicas(BrokenParts.RepeatedVotes::new)),
                cores(
                        "votes for different batches counted together",
                        18,
                        BrokenCores.replicas(BrokenParts.MixedVotes::new)),
                cores("executes what is proposed", 2, BrokenCores.replicas(() -> new BrokenParts.ExecutesEarly(0))),
                cores("executes with one PREPARE", 16, BrokenCores.replicas(() -> new BrokenParts.ExecutesEarly(1))),
                cores("session table not checked", 3, BrokenCores.replicas(BrokenParts.ForgetfulSessions::new)),
                cores("an epoch begins without sessions", 18, BrokenCores.replicas(BrokenParts.NewSessions::new)),
                cores("executes beyond the end of an epoch", 12, BrokenCores.replicas(BrokenParts.NoEnd::new)),
                cores("checkpoint roots not compared", 41, BrokenCores.replicas(BrokenParts.AnyRoot::new)),
                cores("a new view begins empty", 2, BrokenCores.replicas(BrokenParts.EmptyNewView::new)),
                cores(
                        "a new view begins with what one replica says",
                        18,
                        BrokenCores.replicas(BrokenParts.OneSidedNewView::new)),
                cores("one reply is enough for a client", 4, BrokenCores.credulousClients()),
                cores("no retransmission", 1, BrokenCores.withoutRetransmission()),
                cores("throws at a huge number", 0, BrokenCores.fragile()),
                variant("signatures not verified", 48, s -> s.signatures(UnverifiedSignatures.NAME)));
    }

    /** Those that are rare in the swarm are in scripts. */
    private static Stream<Arguments> ofMinBft() {
        return Stream.of(
                minbft("certificate quorum one too small", 0, BrokenMinParts.SmallQuorum::new),
                minbft("session table not checked", 13, BrokenMinParts.ForgetfulSessions::new),
                minbft("an epoch begins without sessions", 18, BrokenMinParts.NewSessions::new),
                minbft("executes beyond the end of an epoch", 14, BrokenMinParts.NoEnd::new),
                minbft("checkpoint roots not compared", 4, BrokenMinParts.AnyRoot::new),
                minbft("gaps accepted", 5, BrokenMinParts.AcceptsGaps::new),
                minbft("a view rests on too few replicas", 65, BrokenMinParts.FewLeft::new),
                minbft("a new primary names what it cannot propose", 71, BrokenMinParts.NamesWithoutBatches::new),
                minbft("a stream begins at anybody's word", 16, BrokenMinParts.AnybodysWord::new),
                onMinBft("a counter may be given twice", 23, BrokenCores.unverifiedUis()),
                onMinBft("votes at once after it has forgotten", 0, BrokenCores.votingAtOnce()),
                onMinBft("no retransmission", 1, BrokenCores.withoutRetransmission()));
    }

    private static Arguments minbft(String name, int seed, Supplier<MinBftParts> parts) {
        return onMinBft(name, seed, BrokenCores.minbft(parts));
    }

    private static Arguments onMinBft(String name, int seed, CoreFactory cores) {
        return variant("MinBFT: " + name, seed, s -> s.protocol(Protocol.MINBFT).cores(cores));
    }

    private static Arguments cores(String name, int seed, CoreFactory cores) {
        return variant(name, seed, simulation -> simulation.cores(cores));
    }

    /** @param seed where the search begins: the first one that catches the mistake, until a change of the protocol moves it */
    private static Arguments variant(String name, int seed, UnaryOperator<Simulation> change) {
        return arguments(name, seed, change);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("variants")
    void isCaught(String name, int first, UnaryOperator<Simulation> change) {
        Simulation broken = change.apply(Simulation.ofRegisters().mild());
        Optional<SimulationResult> caught = Optional.empty();
        for (int tried = 0; tried < MAX_SEEDS && caught.isEmpty(); tried++) {
            caught = Optional.of(broken.run((first + tried) % MAX_SEEDS)).filter(result -> !result.holds());
        }

        assertThat(caught).as("a violation within " + MAX_SEEDS + " seeds").isPresent();
        System.out.printf(
                "%s: %s at seed %s%n",
                name,
                caught.get().violation().orElseThrow().invariant(),
                caught.get().seed());
    }
}
