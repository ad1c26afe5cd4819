package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.state.SessionTable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Without one of the rules of {@link MinBftParts}, a history goes wrong that others test with all of them. */
final class BrokenRulesTest {
    private static <H extends History> Arguments without(String rule, MinBftParts broken, H test, Consumer<H> history) {
        test.rules = broken;
        Runnable run = () -> history.accept(test);
        return arguments(rule, run);
    }

    private static Stream<Arguments> votes() {
        return Stream.of(
                without(
                        "a smaller quorum",
                        new MinBftParts() {
                            @Override
                            public QuorumSystem quorums(ClusterConfig config) {
                                QuorumSystem right = super.quorums(config);
                                return new QuorumSystem(right.n(), right.f(), right.certificate() - 1, right.weak());
                            }
                        },
                        new OrderingTest(),
                        OrderingTest::aBatchIsCommittedWhenAQuorumVotesForOnePrepare),
                without(
                        "requests that execute again",
                        new MinBftParts() {
                            @Override
                            public SessionTable sessions(Limits limits) {
                                return new SessionTable(limits) {
                                    @Override
                                    public Admission schedule(RequestId request, SequenceNumber at) {
                                        super.schedule(request, at);
                                        return Admission.EXECUTE;
                                    }
                                };
                            }
                        },
                        new OrderingTest(),
                        OrderingTest::p4AnExecutedRequestThatIsProposedAgainIsPassedOver),
                without(
                        "gaps in streams",
                        new MinBftParts() {
                            @Override
                            public boolean hasItsTurn(long counter, long next) {
                                return true;
                            }
                        },
                        new OrderingTest(),
                        OrderingTest::n8VotesCountOnceTheirPrepareHasItsTurn),
                without(
                        "votes after a VIEW-CHANGE",
                        new MinBftParts() {
                            @Override
                            public boolean countsIn(View in, View view) {
                                return true;
                            }
                        },
                        new OrderingTest(),
                        OrderingTest::v10AVoteInAViewThatItsSenderHasLeftDoesNotCount),
                without(
                        "two votes for a position",
                        new MinBftParts() {
                            @Override
                            public boolean counts(boolean isFirst) {
                                return true;
                            }
                        },
                        new OrderingTest(),
                        OrderingTest::b2OnlyAReplicasFirstVoteForAPositionCounts),
                without(
                        "proposals in any order",
                        new MinBftParts() {
                            @Override
                            public boolean isInOrder(MinPrepare prepare, boolean continuesOrder) {
                                return true;
                            }
                        },
                        new OrderingTest(),
                        OrderingTest::p1OnlyAPrimarysFirstProposalForAPositionCounts));
    }

    private static Stream<Arguments> views() {
        return Stream.of(
                without(
                        "a VIEW-CHANGE that leads back",
                        new MinBftParts() {
                            @Override
                            public boolean leaves(View from, View to) {
                                return true;
                            }
                        },
                        new StreamTest(),
                        test -> {
                            test.begin();
                            test.doesNotCount("leave 4", "leave 1");
                        }),
                without(
                        "other batches than the beginning demands",
                        new MinBftParts() {
                            @Override
                            public boolean mayStand(MinPrepare prepare, boolean allowed) {
                                return true;
                            }
                        },
                        new ViewChangeTest(),
                        ViewChangeTest::v5AProposalThatContradictsTheBeginningGetsNoVote),
                without(
                        "the word of fewer replicas",
                        new MinBftParts() {
                            @Override
                            public int viewChangeQuorum(QuorumSystem quorums) {
                                return quorums.certificate() - 1;
                            }
                        },
                        new ViewChangeTest(),
                        ViewChangeTest::aNewPrimaryProposesVotedBatchesAgainAndFillsGaps),
                without(
                        "a beginning that one replica has found",
                        new MinBftParts() {
                            @Override
                            public int acceptQuorum(QuorumSystem quorums) {
                                return 1;
                            }
                        },
                        new ViewChangeTest(),
                        ViewChangeTest::aViewBeginsWhenAWeakQuorumHasAcceptedItsNewView),
                without(
                        "the lowest view",
                        new MinBftParts() {
                            @Override
                            public boolean goesBefore(MinPrepare one, long counter, MinPrepare other, long its) {
                                return one.view().compareTo(other.view()) < 0;
                            }
                        },
                        new ViewChangeTest(),
                        ViewChangeTest::v3TheProposalOfTheHighestViewIsProposedAgain),
                without(
                        "the highest counter",
                        new MinBftParts() {
                            @Override
                            public boolean goesBefore(MinPrepare one, long counter, MinPrepare other, long its) {
                                return super.goesBefore(one, -counter, other, -its);
                            }
                        },
                        new ViewChangeTest(),
                        ViewChangeTest::p1TheFirstProposalWithinAViewIsProposedAgain),
                without(
                        "batches that nobody has",
                        new MinBftParts() {
                            @Override
                            public boolean mayName(boolean canPropose) {
                                return true;
                            }
                        },
                        new ViewChangeTest(),
                        ViewChangeTest::h7AReplicaThatVotedForAnUnavailableBatchIsNotNamed));
    }

    private static Stream<Arguments> checkpoints() {
        return Stream.of(
                without(
                        "different states",
                        new MinBftParts() {
                            @Override
                            public boolean agree(Checkpoint one, Checkpoint other) {
                                return true;
                            }
                        },
                        new StartsTest(),
                        StartsTest::g1AnotherStateAtACheckpointMakesNothingStable),
                without(
                        "starts that one replica names",
                        new MinBftParts() {
                            @Override
                            public StreamStarts protocolState(ClusterConfig config) {
                                return new StreamStarts(config, 1);
                            }
                        },
                        new StartsTest(),
                        StartsTest::u12OneFaultySignerDoesNotHaveStreamsBeginTooLate),
                without(
                        "starts behind votes that matter",
                        new MinBftParts() {
                            @Override
                            public boolean concerns(SequenceNumber vote, SequenceNumber stable) {
                                return false;
                            }
                        },
                        new StartsTest(),
                        StartsTest::u12ACheckpointNamesEachStreamsFirstMessageForALaterPosition));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"votes", "views", "checkpoints"})
    void aHistoryGoesWrongWithout(String rule, Runnable history) {
        assertThatThrownBy(history::run).as(rule).isInstanceOf(AssertionError.class);
    }
}
