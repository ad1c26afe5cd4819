package dev.quorate.simulator.stall;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.smr.Notice;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.stall.Rule.Move;
import dev.quorate.simulator.stall.Rule.Role;
import dev.quorate.simulator.stall.Rule.Trigger;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Plays fixed strategies. If correct replicas ignored the liars' messages, the search would find nothing. */
final class AttemptTest {
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void liarsBeginAViewAndKeepItForItsTenure(Protocol protocol) {
        Attempt.Outcome outcome = play(protocol, Move.NEW_VIEW, Move.ACCEPT, Move.PROPOSALS_OF_NULL_BATCHES);

        assertThat(outcome.tenures()).isBetween(1.9, 2.5);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void liarsEndOneEpochAfterAnother(Protocol protocol) {
        Attempt.Outcome outcome =
                play(protocol, Move.NEW_VIEW, Move.ACCEPT, Move.PROPOSAL_OF_REJOIN, Move.PROPOSALS_OF_MARKERS);

        // The first correct primary comes with the third epoch, before any timeout has run out.
        assertThat(outcome.behaviour()).containsKey(Notice.RejoinExecuted.class.getSimpleName());
        assertThat(outcome.waited()).isLessThan(Duration.ofMillis(900));
    }

    /** On these links, a view change outlasts the delay of a repeated REJOIN. Both liars ask to rejoin before the call arrives. */
    @Test
    @Tag("long")
    void aCallIsNotOvertakenByOneLiarsRejoinsWhileThatOfAnotherWaits() {
        Setup drawn = Setup.draw(Protocol.MINBFT, 2, new Seed(6));
        Setup setup = new Setup(drawn.seed(), drawn.members(), drawn.n(), List.of(0, 4), false, List.of(2), 1300);
        List<Rule> rules = List.of(
                new Rule(Move.WISH_FOR_NEXT_VIEW, allBut(Role.OTHER_BACKUP), Trigger.IT_ARRIVES, 0.05),
                new Rule(Move.VIEW_CHANGE_FOR_LIARS_VIEW, allBut(Role.PRIMARY), Trigger.IT_ARRIVES, 0),
                new Rule(Move.REJOIN, List.of(Role.PRIMARY, Role.SUCCESSOR, Role.OTHER_BACKUP), Trigger.IT_ARRIVES, 0));

        Attempt.Outcome outcome = new Attempt(setup, CoreFactory.PRODUCTION).play(new Strategy(rules, 700));

        assertThat(outcome.failure()).isEmpty();
        assertThat(outcome.behaviour()).containsKey(Notice.RejoinExecuted.class.getSimpleName());
    }

    /** The client needs the distant replica's reply, but the liars help the others to end each epoch before it has the state. */
    @Test
    @Tag("long")
    void rejoinsDoNotKeepADistantReplicaBehindForEver() {
        Setup drawn = Setup.draw(Protocol.MINBFT, 2, new Seed(0));
        Setup setup = new Setup(drawn.seed(), drawn.members(), drawn.n(), List.of(0, 2), false, List.of(4), 6000);
        List<Rule> rules = Stream.of(
                        Move.WISH_FOR_NEXT_VIEW,
                        Move.VIEW_CHANGE,
                        Move.NEW_VIEW,
                        Move.ACCEPT,
                        Move.VOTES,
                        Move.CHECKPOINTS,
                        Move.PROPOSAL_OF_REJOIN)
                .map(Rule::always)
                .toList();

        Attempt.Outcome outcome = new Attempt(setup, CoreFactory.PRODUCTION).play(new Strategy(rules, 700));

        assertThat(outcome.failure()).isEmpty();
        assertThat(outcome.behaviour()).containsKey(Notice.StateTransferFinished.class.getSimpleName());
    }

    private static List<Role> allBut(Role role) {
        return List.copyOf(EnumSet.complementOf(EnumSet.of(role)));
    }

    /** The first two primaries lie, and a timer waits. */
    private static Attempt.Outcome play(Protocol protocol, Move... moves) {
        Setup drawn = Setup.draw(protocol, 2, new Seed(0));
        Setup setup = new Setup(drawn.seed(), drawn.members(), drawn.n(), List.of(0, 1), true, List.of(), 1);
        Attempt.Outcome outcome = new Attempt(setup, CoreFactory.PRODUCTION)
                .play(new Strategy(Stream.of(moves).map(Rule::always).toList(), 700));
        assertThat(outcome.failure()).isEmpty();
        return outcome;
    }
}
