package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.bytes;
import static dev.quorate.core.pbft.Steps.seq;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Fast reads at a replica. */
class FastReadsTest {
    private static final Limits LIMITS =
            Limits.defaults().with(Limit.REQUESTS_PER_SESSION, 2).with(Limit.WHOLE_REPLY_BYTES, 4);

    private final Steps replica = Steps.withFastReads(1, LIMITS);

    @Test
    void aReadIsAnsweredWithWhatTheServiceReadAndItsStamp() {
        replica.on(read(0, 1)).reads(id(0, 1), "get").nothingElse();
        Result result = Result.ok(bytes("five"));
        replica.on(new Event.ReadDone(id(0, 1), seq(7), result))
                .answersRead(new ReadReply(new ReplicaId(1), id(0, 1), seq(7), Answer.whole(result)))
                .nothingElse();
    }

    @Test
    void ofALargeResultOneReplicaSendsTheWhole() {
        Result large = Result.ok(bytes("five!"));
        // Session 1: read 4 chooses replica 1 of four, read 5 another.
        replica.on(read(0, 4)).whatever();
        replica.on(new Event.ReadDone(id(0, 4), seq(7), large))
                .answersRead(new ReadReply(new ReplicaId(1), id(0, 4), seq(7), Answer.whole(large)))
                .nothingElse();
        replica.on(read(0, 5)).whatever();
        replica.on(new Event.ReadDone(id(0, 5), seq(7), large))
                .answersRead(new ReadReply(new ReplicaId(1), id(0, 5), seq(7), Answer.byDigest(large)))
                .nothingElse();
    }

    @Test
    @DisplayName("L3 a client has W_c reads under way, and harms only itself with more")
    void l3AClientHasItsQuota() {
        replica.on(read(0, 1)).reads(id(0, 1), "get").nothingElse();
        replica.on(read(0, 2)).reads(id(0, 2), "get").nothingElse();
        replica.on(read(0, 3)).rejects(RejectionReason.QUOTA_EXCEEDED).nothingElse();
        replica.on(read(1, 1)).reads(id(1, 1), "get").nothingElse();
        replica.on(new Event.ReadDone(id(0, 1), seq(0), Result.ok(bytes("v")))).whatever();
        replica.on(read(0, 4)).reads(id(0, 4), "get").nothingElse();
    }

    /** The bound on their number lets one client have 64 MiB under way. */
    @Test
    void aClientLeavesRoomForTheLargeReadsOfOthers() {
        Steps small = Steps.withFastReads(
                1,
                Limits.defaults()
                        .with(Limit.MAX_OPERATION_BYTES, 1 << 20)
                        .with(Limit.SESSIONS_PER_CLIENT, 1)
                        .with(Limit.REQUESTS_PER_SESSION, 4));
        // Room for four: two for the first client, and one for the next.
        small.on(large(0, 1)).whatever();
        small.on(large(0, 2)).whatever();
        small.on(large(0, 3)).rejects(RejectionReason.QUOTA_EXCEEDED).nothingElse();
        small.on(large(1, 1)).whatever();
        small.on(large(1, 2)).rejects(RejectionReason.QUOTA_EXCEEDED).nothingElse();
        small.on(new Event.ReadDone(id(0, 1), seq(0), Result.ok(bytes("v")))).whatever();
        small.on(large(1, 2)).whatever();
    }

    @Test
    void aClientMayUseExactlyHalfOfTheBytesAndGetsThemBack() {
        Limits limits = Limits.defaults()
                .with(Limit.MAX_OPERATION_BYTES, 1000)
                .with(Limit.SESSIONS_PER_CLIENT, 1)
                .with(Limit.REQUESTS_PER_SESSION, 4);
        Steps small = Steps.withFastReads(1, limits);
        int around = ConfigAndKeys.pbft(4)
                        .clientSealer(0)
                        .seal(new Read(id(0, 1), Bytes.wrap(new byte[1000])))
                        .frame()
                        .length()
                - 1000;
        Bytes quarter = Bytes.wrap(new byte[(int) limits.readBytes() / 4 - Limits.REQUEST_OVERHEAD - around]);
        for (int first : new int[] {1, 4}) {
            assertThat(small.on(new Read(id(0, first), quarter)).step().of(Effect.Read.class))
                    .hasSize(1);
            assertThat(small.on(new Read(id(0, first + 1), quarter)).step().of(Effect.Read.class))
                    .hasSize(1);
            small.on(new Read(id(0, first + 2), quarter))
                    .rejects(RejectionReason.QUOTA_EXCEEDED)
                    .nothingElse();
            for (int number = first; number <= first + 1; number++) {
                small.on(new Event.ReadDone(id(0, number), seq(0), Result.ok(bytes("v"))))
                        .whatever();
            }
        }
    }

    private static Read large(int client, long number) {
        return new Read(id(client, number), Bytes.wrap(new byte[1 << 20]));
    }

    @Test
    void fromLevel3OnAReadThatIsUnderWayIsADuplicate() {
        Steps newest = Steps.withFastReads(1, LIMITS);
        newest.on(read(0, 1)).reads(id(0, 1), "get").nothingElse();

        newest.on(read(0, 1)).rejects(RejectionReason.DUPLICATE).nothingElse();
    }

    @Test
    void fromLevel3OnTheLatest1024ReadsDoNotRunAgain() {
        Steps newest = Steps.withFastReads(1, LIMITS);
        for (long number = 1; number <= 1025; number++) {
            newest.on(read(0, number)).whatever();
            newest.on(new Event.ReadDone(id(0, number), seq(0), Result.ok(bytes("v"))))
                    .whatever();
        }

        newest.on(read(0, 2)).answersRead(cannotRead(id(0, 2))).nothingElse();
        newest.on(read(0, 1)).reads(id(0, 1), "get").nothingElse();
    }

    @Test
    void aReadThatHasOutlastedManyOthersDoesNotRunAgain() {
        replica.on(read(0, 1)).whatever();
        for (long number = 2; number <= 1100; number++) {
            replica.on(read(0, number)).whatever();
            replica.on(new Event.ReadDone(id(0, number), seq(0), Result.ok(bytes("v"))))
                    .whatever();
        }
        replica.on(new Event.ReadDone(id(0, 1), seq(0), Result.ok(bytes("v")))).whatever();

        replica.on(read(0, 1)).answersRead(cannotRead(id(0, 1))).nothingElse();
    }

    @Test
    void readsAreRefusedUnlessTheConfigurationAllowsThem() {
        Steps.backup(1).on(read(0, 1)).rejects(RejectionReason.NOT_PERMITTED).nothingElse();
    }

    @Test
    @DisplayName("L6 a replica that has restarted, and may not answer yet, says so: the client need not wait for it")
    void l6AReplicaThatMayNotAnswerSaysSo() {
        replica.recovers().whatever();
        replica.on(read(0, 1)).answersRead(cannotRead(id(0, 1))).nothingElse();
    }

    @Test
    void aReadIsNotAnsweredFromAStateThatTurnsOutToBeOld() {
        replica.on(read(0, 1)).reads(id(0, 1), "get").nothingElse();
        for (int other : new int[] {0, 2, 3}) {
            replica.on(Steps.checkpoint(other, 64, Digest.sha256(new byte[1]))).whatever();
        }
        replica.on(new Event.ReadDone(id(0, 1), seq(0), Result.ok(bytes("old"))))
                .answersRead(cannotRead(id(0, 1)))
                .nothingElse();
    }

    private static ReadReply cannotRead(RequestId read) {
        return new ReadReply(new ReplicaId(1), read, seq(0), Answer.whole(Result.error(Result.Outcome.SERVICE_FAILED)));
    }

    @Test
    @DisplayName(
            "H9, L6 a client short of replies gets them although the primary leaves out a replica that left the view")
    void l6AReplicaThatWasLeftOutGetsToAnswer() {
        LoopbackCluster cluster = new LoopbackCluster(ConfigAndKeys.of(Protocol.PBFT, 4, 4, Limits.defaults(), true));
        // The faulty primary 0 leaves out 1, whose channel to it breaks: it wants to leave, and nobody else does.
        cluster.lose((from, to, message) -> from == 0 && to == 1);
        cluster.deliverDisconnect(1, 0);
        cluster.lose((from, to, message) -> to == 1 || from == 1);
        cluster.request(0, "a", 0);
        cluster.run();
        assertThat(cluster.replies()).containsExactlyInAnyOrder("0:a", "2:a", "3:a");
        assertThat(cluster.executed(1)).isEmpty();

        // The primary says nothing to the client, which asks all once more; 2 and 3 show 1 that it is behind.
        cluster.lose((from, to, message) -> from == 0);
        cluster.requestAgain(0, "a", 1, 2, 3);
        cluster.run();
        cluster.tick(1);
        assertThat(cluster.executed(1)).containsExactly("a");
        assertThat(cluster.replies()).contains("1:a");
        assertThat(cluster.status(2).view()).isEqualTo(View.ZERO);
    }

    private static Read read(int client, long number) {
        return new Read(id(client, number), bytes("get"));
    }

    private static RequestId id(int client, long number) {
        return new RequestId(new ClientId(client), 1, number);
    }
}
