package dev.quorate.simulator.scenario;

import static dev.quorate.simulator.scenario.Scripts.LATER;
import static dev.quorate.simulator.scenario.Scripts.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Stable;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.CoreFactory;
import java.time.Duration;
import java.util.List;

/** View changes of MinBFT in which a faulty replica might have others forget what is committed. */
public final class MinViewScripts {
    private MinViewScripts() {}

    private static Scenario start(int f, CoreFactory cores, int... played) {
        return Scripts.tolerating(f, Protocol.MINBFT, cores)
                .clients(2)
                .played(played)
                .start();
    }

    private static void requireAlike(Scenario scenario, int one, int other, Verified<Request> first) {
        scenario.runUntil(
                () -> scenario.executed(one).size() == 2
                        && scenario.executed(other).size() == 2,
                LATER);
        assertThat(scenario.executed(one)).isEqualTo(scenario.executed(other));
        assertThat(scenario.executed(one)).startsWith(first.message().id());
    }

    /**
     * H1: replica 0 helps replica 2 to begin view 2, and to commit something there; then it votes for what replica 1 has proposed in
     * view 1.
     *
     * @param goesBack whether it says VIEW-CHANGE for view 1 once more before that
     */
    public static void h1VotingAfterLeaving(boolean goesBack, CoreFactory cores) {
        Scenario scenario = start(1, cores, 0);
        MinLiar liar = new MinLiar(scenario, 0);
        Valve apart = scenario.lose(Flow.all().amongReplicas().from(1, 2).to(1, 2));
        Verified<Request> one = scenario.client(0).sign(1, "put x 5");
        Verified<Request> other = scenario.client(1).sign(1, "put x 6");

        scenario.client(0).send(one, 1);
        liar.lure(1, 1);
        liar.leaveFor(1);
        liar.tell(1);
        liar.accept(1, 1);
        Verified<MinPrepare> inViewOne = liar.proposalOf(1, 1, 1);

        scenario.client(1).send(other, 2);
        liar.lure(2, 1);
        liar.tell(2);
        liar.lure(2, 2);
        liar.leaveFor(2);
        liar.tell(2);
        liar.accept(2, 2);
        Verified<MinPrepare> inViewTwo = liar.proposalOf(2, 2, 1);
        if (goesBack) {
            liar.leaveFor(1);
        }
        liar.vote(inViewOne);
        if (goesBack) {
            liar.leaveFor(2);
        }
        liar.vote(inViewTwo);
        liar.tell(1, 2);

        apart.open();
        scenario.client(0).send(one, 1, 2);
        scenario.client(1).send(other, 1, 2);
        scenario.runUntil(() -> !scenario.executed(2).isEmpty(), LATER);
        // From here on the others are enough.
        requireAlike(scenario, 1, 2, other);
    }

    /**
     * V5: what replica 0 has committed is known to replica 1 alone, which is faulty and the next primary. It says that its view
     * begins with nothing, and proposes something else.
     */
    public static void v5ABeginningThatLeavesOutWhatIsCommitted(CoreFactory cores) {
        Scenario scenario = start(1, cores, 1);
        MinLiar liar = new MinLiar(scenario, 1);
        PlayedReplica self = scenario.played(1);
        Valve apart = scenario.lose(Flow.all().amongReplicas().from(0, 2).to(0, 2));
        Verified<Request> one = scenario.client(0).sign(1, "put x 5");
        Verified<Request> other = scenario.client(1).sign(1, "put x 6");
        scenario.client(0).send(one, 0);
        liar.vote(liar.proposalOf(0, 0, 1));
        liar.tell(0);
        scenario.runUntil(() -> !scenario.executed(0).isEmpty(), SOON);

        scenario.client(1).send(other, 2);
        liar.lure(2, 1);
        liar.leaveFor(1);
        Verified<MinNewView> newView = liar.say(new MinNewView(
                self.id(),
                new View(1),
                SequenceNumber.ZERO,
                List.of(self.id(), scenario.replica(2).id())));
        Beginning empty = new Beginning(
                new View(1), SequenceNumber.ZERO, List.of(), newView.ui().place());
        Verified<MinAccept> own = self.seal(new MinAccept(self.id(), empty.view(), empty.digest()));
        self.send(self.seal(new MinBegin(self.id(), empty, List.of(own.signed()))), 2);
        liar.tell(2);
        liar.propose(1, 1, PlayedReplica.batch(other));
        liar.tell(2);
        liar.accept(2, 1);
        scenario.runFor(SOON);

        apart.open();
        scenario.client(0).send(one, 0, 2);
        scenario.client(1).send(other, 0, 2);
        requireAlike(scenario, 0, 2, one);
    }

    /**
     * V3: replica 0 has proposed something in view 0 that nobody got; replica 1 has committed something else in view 1, which
     * only the faulty replica 2 knows. Then 0 begins view 3.
     */
    public static void v3TheHighestViewWins(CoreFactory cores) {
        Scenario scenario = start(1, cores, 2);
        MinLiar liar = new MinLiar(scenario, 2);
        Valve apart = scenario.lose(Flow.all().amongReplicas().from(0, 1).to(0, 1));
        Verified<Request> one = scenario.client(0).sign(1, "put x 5");
        Verified<Request> other = scenario.client(1).sign(1, "put x 6");
        scenario.client(0).send(one, 0);
        liar.proposalOf(0, 0, 1);

        scenario.client(1).send(other, 1);
        liar.lure(1, 1);
        liar.leaveFor(1);
        liar.tell(1);
        liar.accept(1, 1);
        Verified<MinPrepare> committed = liar.proposalOf(1, 1, 1);
        liar.vote(committed);
        liar.tell(1);
        scenario.runUntil(() -> !scenario.executed(1).isEmpty(), SOON);
        liar.showThatItBeganEmpty(1, 1, 0);

        for (long view = 1; view <= 3; view++) {
            liar.lure(0, view);
            if (view > 1) {
                liar.leaveFor(view);
            }
            liar.tell(0);
        }
        scenario.played(2).send(committed, 0);
        liar.accept(0, 3);
        liar.vote(liar.proposalOf(0, 3, 1));
        liar.tell(0);
        scenario.runUntil(() -> !scenario.executed(0).isEmpty(), LATER);

        apart.open();
        scenario.client(0).send(one, 0, 1);
        scenario.client(1).send(other, 0, 1);
        requireAlike(scenario, 0, 1, other);
    }

    /**
     * V3: the primary has proposed a second batch at a position, behind the one that was committed there, and an accomplice has
     * voted for that. In the next view the first one counts.
     */
    public static void v3TheFirstProposalWins(CoreFactory cores) {
        Scenario scenario = start(2, cores, 0, 3);
        MinLiar primary = new MinLiar(scenario, 0);
        MinLiar accomplice = new MinLiar(scenario, 3);
        Valve away = scenario.lose(Flow.all().across(4));
        Valve apart = scenario.lose(Flow.all().from(1).to(2));
        Verified<Request> one = scenario.client(0).sign(1, "put x 5");
        Verified<Request> other = scenario.client(1).sign(1, "put x 6");
        primary.propose(0, 1, PlayedReplica.batch(one));
        accomplice.vote(primary.propose(0, 1, Batches.nullBatch()));
        primary.tell(1, 2);
        accomplice.tell(1, 2);
        scenario.runUntil(() -> !scenario.executed(1).isEmpty(), SOON);
        assertThat(scenario.executed(2)).isEmpty();

        apart.open();
        away.open();
        accomplice.leaveFor(1);
        accomplice.tell(1, 2, 4);
        scenario.client(1).send(other, 1, 2, 4);
        requireAlike(scenario, 1, 2, one);
    }

    /**
     * V3: the primary's first batch at a position is too old for the correct replicas, and only an accomplice votes for it. The next
     * view prefers that one, so nobody may vote for a second batch there.
     */
    public static void v3TheSecondProposalGetsNoVote(CoreFactory cores) {
        Scenario scenario = start(2, cores, 0, 3);
        MinLiar primary = new MinLiar(scenario, 0);
        MinLiar accomplice = new MinLiar(scenario, 3);
        Valve away = scenario.lose(Flow.all().across(4));
        Verified<Request> one = scenario.client(0).sign(1, "put x 5");
        Verified<Request> other = scenario.client(1).sign(1, "put x 6");
        accomplice.vote(primary.propose(0, 1, Batches.of(List.of(one), 0, Bytes.EMPTY, Bytes.EMPTY)));
        primary.propose(0, 1, Batches.nullBatch());
        accomplice.leaveFor(1);
        primary.tell(1, 2);
        accomplice.tell(1, 2);
        scenario.runFor(Duration.ofMillis(50));
        assertThat(scenario.status(1).executed().value()).isZero();

        away.open();
        scenario.client(1).send(other, 1, 2, 4);
        requireAlike(scenario, 1, 2, one);
    }

    /**
     * V7: replica 2 never hears what is stable, so it begins view 2 far below the others' checkpoint. Replica 1 has forgotten much
     * of what was said since then, but nothing that it needs to agree.
     */
    public static void v7TheNextPrimaryLacksTheStableCheckpoint(CoreFactory cores) {
        Scenario scenario = Scripts.tolerating(1, Protocol.MINBFT, cores)
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .limit(Limit.WINDOW, 16)
                .limit(Limit.PIPELINE_DEPTH, 4)
                .limit(Limit.MAX_BATCH_REQUESTS, 1)
                .start();
        for (int replica : List.of(0, 2)) {
            scenario.lose(Flow.of(Stable.class).to(replica));
            scenario.lose(
                    Flow.of(Checkpoint.class, vote -> vote.sequenceNumber().value() > 16)
                            .to(replica));
        }
        // The primary's pipeline is full until it has all three CHECKPOINTs for 16. So it orders starts with all of
        // them.
        Valve checkpoints = scenario.hold(
                Flow.of(Checkpoint.class, vote -> vote.sequenceNumber().value() == 16)
                        .to(0));
        Valve commits = scenario.hold(
                Flow.of(MinCommit.class, vote -> vote.prepare().sequenceNumber().value() > 20)
                        .to(0));
        ScriptedClient client = scenario.client(0);
        addAtOnce(scenario, client, 2, 8, 8, 2, 1, 1, 1, 1);
        checkpoints.open();
        scenario.runFor(Duration.ofMillis(10));
        commits.open();
        addAtOnce(scenario, client, 1, 1, 1);
        scenario.runUntil(() -> scenario.status(1).stable().value() == 28, LATER);
        assertThat(scenario.status(2).stable().value()).isEqualTo(16);

        scenario.lose(Flow.all().across(0));
        addAtOnce(scenario, client, 1);
        assertThat(client.results()).containsEntry(28L, "28");
    }

    /** The client sends groups of requests of these sizes, each when it has the results of the one before. */
    private static void addAtOnce(Scenario scenario, ScriptedClient client, int... groups) {
        for (int group : groups) {
            for (int i = 0; i < group; i++) {
                client.invoke("add x 1");
            }
            scenario.runUntil(client::isIdle, LATER);
        }
    }
}
