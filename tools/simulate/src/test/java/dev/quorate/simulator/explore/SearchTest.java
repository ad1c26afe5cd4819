package dev.quorate.simulator.explore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.smr.Event;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.simulator.broken.BrokenCores;
import dev.quorate.simulator.broken.BrokenMaps;
import dev.quorate.simulator.broken.BrokenMinParts;
import dev.quorate.simulator.broken.BrokenParts;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.testing.FirstCasesInGate;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The search is worth something only if it finds mistakes. */
final class SearchTest {
    static SmallWorld world(String name) {
        return SmallWorlds.all().stream()
                .filter(world -> world.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of("pbft/client/liar-3", BrokenCores.credulousClients()),
                Arguments.of("pbft/one-view-change/liar-0", BrokenCores.replicas(BrokenParts.MixedVotes::new)),
                Arguments.of("pbft/one-view-change/liar-1", BrokenCores.replicas(BrokenParts.OneSidedNewView::new)),
                Arguments.of("minbft/one-view-change/liar-1", BrokenCores.minbft(BrokenMinParts.FewLeft::new)),
                Arguments.of("minbft/one-view-change/liar-2", BrokenCores.unverifiedUis()));
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("mistakes")
    @FirstCasesInGate
    void findsAMistake(String world, CoreFactory cores) {
        Exploration result = new Search(world(world), cores).run(new Depth(2, 1));

        assertThat(result.counterexample()).isPresent();
    }

    static Stream<Arguments> mistakesWithMaps() {
        return Stream.of(
                Arguments.of("before its map is durable", BrokenMaps.withoutSync()),
                Arguments.of("does not match its digest|is missing or wrong", BrokenMaps.believingNodes()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakesWithMaps")
    void anUndisturbedTransferShowsAMistakeWithMaps(String words, CoreFactory cores) {
        SmallWorld world = SmallWorlds.all().stream()
                .filter(one -> one.name().equals("minbft/map-transfer/liar-0"))
                .findFirst()
                .orElseThrow();

        Exploration result = new Search(world, cores).run(new Depth(0, 0));

        assertThat(result.counterexample().orElseThrow().violation().explanation())
                .containsPattern(words);
    }

    @Test
    @Tag("long")
    void demandsProgressFromTheLastState() {
        CoreFactory loyal = BrokenCores.ignoringMessages(ReqViewChange.class);

        Exploration result = new Search(world("pbft/client/liar-0"), loyal).run(new Depth(0, 0));

        assertThat(result.counterexample().orElseThrow().violation().invariant())
                .isEqualTo("liveness");
    }

    @Test
    @Tag("long")
    void anExceptionIsAViolation() {
        CoreFactory fragile = BrokenCores.ignoring(event -> {
            if (event instanceof Event.Received received
                    && received.message().message() instanceof FetchState fetch
                    && fetch.part() == Integer.MAX_VALUE) {
                throw new ArithmeticException("overflow");
            }
            return false;
        });

        Exploration result = new Search(world("minbft/every-type/liar-2"), fragile).run(new Depth(1, 0));

        assertThat(result.counterexample().orElseThrow().violation().explanation())
                .contains("overflow");
    }

    @Test
    void anExceptionWithoutAStackTraceIsAViolationToo() {
        CoreFactory fragile = new CoreFactory() {
            @Override
            public StoreProvider store(StoreProvider files) {
                ArithmeticException thrown = new ArithmeticException("overflow");
                thrown.setStackTrace(new StackTraceElement[0]);
                throw thrown;
            }
        };

        List<String> events =
                new Search(world("pbft/client/liar-0"), fragile).undisturbed().play(10, cluster -> {});

        assertThat(events).anyMatch(event -> event.contains("survives-input") && event.contains("overflow"));
    }

    @Test
    @Tag("long")
    void crashesBetweenTwoEffects() {
        CoreFactory forgetful = BrokenCores.ignoring(event -> event instanceof Event.Recovered recovered
                && !recovered.records().isEmpty());
        SmallWorld world = world("pbft/crash/liar-0");

        assertThat(new Search(world, forgetful).run(new Depth(0, 0)).counterexample())
                .isEmpty();
        assertThat(new Search(world, forgetful)
                        .run(new Depth(2, 1))
                        .counterexample()
                        .orElseThrow()
                        .history()
                        .play(10_000, cluster -> {}))
                .anyMatch(event -> event.contains("crashes"));
    }

    @Test
    void aSearchThatIsStoppedClaimsOnlyTheDepthThatItHasFinished() {
        Search search = new Search(world("minbft/client/liar-2"), CoreFactory.PRODUCTION);

        Exploration result = search.run(new Depth(Depth.ALL, Depth.ALL), () -> search.histories() > 1);

        assertThat(result.depth()).isEqualTo(new Depth(0, 0));
    }

    @Test
    @Tag("long")
    void endsWhenMoreDisturbancesLeadToNoNewState() {
        SmallWorld world = world("minbft/client/liar-2");

        Exploration whole = new Search(world, CoreFactory.PRODUCTION).run(new Depth(Depth.ALL, 0));
        Exploration shallow = new Search(world, CoreFactory.PRODUCTION).run(new Depth(1, 0));

        assertThat(whole.depth()).isEqualTo(new Depth(Depth.ALL, 0));
        assertThat(shallow.depth()).isEqualTo(new Depth(1, 0));
        assertThat(whole.states()).isGreaterThan(shallow.states());
    }
}
