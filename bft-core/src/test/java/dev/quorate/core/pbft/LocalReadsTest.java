package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.bytes;
import static dev.quorate.core.pbft.Steps.seq;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Obstacle;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Watch;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import org.junit.jupiter.api.Test;

/** Local reads at a replica, in a cluster without fast reads. */
class LocalReadsTest {
    private static final ReplicaId SELF = new ReplicaId(1);
    private static final Result FIVE = Result.ok(bytes("five!"));

    private final Steps replica = Steps.replica(
            1, Limits.defaults().with(Limit.REQUESTS_PER_SESSION, 2).with(Limit.WHOLE_REPLY_BYTES, 4));

    private static RequestId id(long number) {
        return new RequestId(new ClientId(0), 1, Read.FIRST_LOCAL + number);
    }

    private static Read read(long number, long after) {
        return new Read(id(number), bytes("get"), after);
    }

    private static ReadReply refusal(long number, Obstacle obstacle) {
        return ReadReply.refusing(SELF, id(number), obstacle);
    }

    @Test
    void aReadWaitsUntilTheServiceHasTheClientsWrite() {
        replica.on(read(1, 1)).answersRead(refusal(1, Obstacle.LAGGING)).nothingElse();
        replica.on(new Watch(id(2), Watch.Kind.POSITION, KeyRange.withPrefix(bytes("")), seq(1)))
                .answersRead(refusal(2, Obstacle.LAGGING))
                .nothingElse();

        replica.commits(1, batch(replica.request(0, 1, 1, "put"))).whatever();
        replica.on(read(1, 1)).reads(id(1), "get").nothingElse();
    }

    @Test
    void aWatchGoesToTheServiceOnceThatHasTheClientsWrite() {
        replica.commits(1, batch(replica.request(0, 1, 1, "put"))).whatever();

        replica.on(new Watch(id(1), Watch.Kind.POSITION, KeyRange.withPrefix(bytes("")), seq(1)));

        assertThat(replica.effects()).singleElement().isInstanceOf(Effect.ReadChanges.class);
    }

    @Test
    void theAnswerIsWholeNamesItsStatesPositionAndFollowsOneSyncOfTheResults() {
        replica.commits(1, batch(replica.request(0, 1, 1, "put"))).whatever();
        replica.executed(1, "ok").whatever();
        replica.on(read(1, 1)).whatever().on(read(2, 1)).whatever();

        replica.on(new Event.ReadDone(id(1), seq(1), FIVE))
                .persistsResults(1)
                .answersRead(new ReadReply(SELF, id(1), seq(1), Answer.whole(FIVE)))
                .nothingElse();
        replica.on(new Event.ReadDone(id(2), seq(1), FIVE))
                .answersRead(new ReadReply(SELF, id(2), seq(1), Answer.whole(FIVE)))
                .nothingElse();
    }

    /** The batch waits behind the read, so the replica seems to be stuck. */
    @Test
    void aLongReadIsAnsweredAndTheNextOneAdmittedAlthoughABatchWaits() {
        replica.on(read(1, 0)).reads(id(1), "get").nothingElse();
        replica.commits(1, batch(replica.request(1, 1, 1, "put"))).whatever();
        replica.afterTicks(5);

        replica.on(read(2, 0)).reads(id(2), "get").nothingElse();
        replica.on(new Event.ReadDone(id(1), seq(0), FIVE))
                .answersRead(new ReadReply(SELF, id(1), seq(0), Answer.whole(FIVE)))
                .nothingElse();
    }

    @Test
    void aReadBeyondTheBoundsOrItsShareOfTheServiceMayBeSentAgain() {
        replica.on(read(1, 0)).whatever().on(read(2, 0)).whatever();
        replica.on(read(3, 0)).answersRead(refusal(3, Obstacle.BUSY)).nothingElse();

        replica.on(new Event.ReadDone(id(1), seq(0), FIVE, /* isPostponed= */ true))
                .answersRead(refusal(1, Obstacle.BUSY))
                .nothingElse();
        replica.on(read(1, 0)).reads(id(1), "get").nothingElse();
    }

    @Test
    void everyObstacleSurvivesItsCode() {
        assertThat(Obstacle.values())
                .allMatch(each -> Obstacle.ofCode(each.code()).orElseThrow() == each);
        assertThat(Obstacle.ofCode(0)).isEmpty();
    }
}
