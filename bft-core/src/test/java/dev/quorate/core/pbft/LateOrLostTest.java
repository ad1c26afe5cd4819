package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.message.Status;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Step;
import dev.quorate.core.wire.Forwarded;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** STATUS, repeats and reservations at a backup whose probes the test answers. */
class LateOrLostTest {
    private final Steps backup = Steps.withProbes(1);
    private final Verified<Request> request = backup.request(0, 1, "a");

    private void answer(Step step) {
        for (Effect.Send send : step.of(Effect.Send.class)) {
            if (send.message().message() instanceof FetchCommitted fetch && fetch.isProbe()) {
                backup.after(new Committed(send.to(), fetch.after().next(), List.of()));
            }
        }
    }

    private Step tick() {
        return backup.on(Steps.TICK).step();
    }

    private Step peerIsAt(long executed) {
        return backup.afterTicks(1).on(Steps.status(3, 0, executed)).step();
    }

    private void propose() {
        backup.after(Steps.prePrepare(0, 1, Steps.batch(request)));
    }

    private Step reserve(Bytes operation) {
        return backup.on(new Request(new RequestId(new ClientId(0), 9, RequestId.QUESTION), operation))
                .step();
    }

    private Step reserve() {
        return reserve(new Reservation(request.message().id(), 1 << 20).encode());
    }

    @Test
    void aSessionForWhichThePoolHasNoRoomGetsNoTurn() {
        Bytes wish = new Reservation(new RequestId(new ClientId(0), 100, 1), 20_000).encode();
        int sessions = Limits.defaults().get(Limit.SESSIONS_PER_CLIENT);
        for (int session = 1; session <= sessions; session++) {
            backup.on(backup.request(0, session, 1, "waits")).whatever();
        }
        assertThat(reserve(wish).of(Effect.SendToClient.class)).isEmpty();

        backup.commits(1, Steps.batch(backup.request(0, 1, 1, "waits"))).whatever();
        assertThat(reserve(wish).of(Effect.SendToClient.class)).hasSize(1);
    }

    @Test
    void aBackupAsksForHelpWhenThePrimaryHasAnsweredItsProbe() {
        propose();
        Step first = tick();
        assertThat(first.sent(Status.class)).isEmpty();
        assertThat(tick().sent(Status.class)).isEmpty();
        answer(first);
        assertThat(tick().sent(Status.class)).hasSize(1);
    }

    @Test
    void aPrimaryThatAnswersNoProbeDelaysThatByAViewTimeout() {
        propose();
        for (int i = 0; i < 10; i++) {
            assertThat(tick().sent(Status.class)).isEmpty();
        }
        assertThat(tick().sent(Status.class)).hasSize(1);
    }

    @Test
    void aStuckPeerGetsOneCopyForEachRoundTrip() {
        propose();
        Step last = peerIsAt(0);
        assertThat(last.sent(PrePrepare.class)).isEmpty();
        for (int trip = 0; trip < 2; trip++) {
            assertThat(peerIsAt(0).sent(PrePrepare.class)).isEmpty();
            answer(last);
            last = peerIsAt(0);
            assertThat(last.sent(PrePrepare.class)).hasSize(1);
        }
    }

    @Test
    void aProposalThatHasJustBeenPreparedGetsAnotherRoundTrip() {
        propose();
        Step last = peerIsAt(0);
        backup.after(Steps.prepare(3, 0, 1, Steps.batch(request)));
        answer(last);

        last = peerIsAt(0);
        assertThat(last.sent(PrePrepare.class)).isEmpty();

        answer(last);
        assertThat(peerIsAt(0).sent(PrePrepare.class)).hasSize(1);
    }

    @Test
    void aPeerThatLacksNothingIsNotProbed() {
        assertThat(peerIsAt(0).effects()).isEmpty();
    }

    @Test
    void v8APeerInAnEarlierViewGetsTheNewViewThoughItKeepsExecuting() {
        backup.commits(1, Steps.batch(request)).whatever().executed(1, "").whatever();
        backup.after(ViewMessages.newView(2));

        answer(peerIsAt(0));

        assertThat(peerIsAt(1).sent(NewView.class)).hasSize(1);
    }

    @Test
    void anAnnouncementGetsNoAnswer() {
        backup.on(FetchCommitted.announcing(new ReplicaId(0), 1 << 20)).nothingElse();
        backup.on(FetchCommitted.announcing(new ReplicaId(2), 1 << 20)).nothingElse();

        assertThat(backup.on(FetchCommitted.probe(new ReplicaId(0), 1)).sent(Committed.class))
                .hasSize(1);
    }

    @Test
    void aForwardedQuestionIsRejected() {
        backup.on(Forwarded.of(backup.request(0, 9, RequestId.QUESTION, "")))
                .rejects(RejectionReason.UNEXPECTED)
                .nothingElse();
    }

    @Test
    void aLostNewViewIsRepeatedOnlyByThoseWhoRepeatProposals() {
        LoopbackCluster cluster = new LoopbackCluster(ConfigAndKeys.of(Protocol.PBFT, 7, 1, Steps.SMALL));
        Set<Integer> senders = new TreeSet<>();
        cluster.lose((from, to, message) -> {
            boolean isLost = to == 2 && message instanceof NewView;
            if (isLost) {
                senders.add(from);
            }
            return isLost;
        });
        cluster.disconnect(0);
        cluster.run();
        cluster.tick(LoopbackCluster.REPAIR_TICKS);

        assertThat(senders).containsExactly(1, 3, 4, 5);
    }

    @Test
    void aReservationOfAHeldRequestGetsNoAnswer() {
        assertThat(reserve().of(Effect.SendToClient.class)).hasSize(1);
        backup.on(request).whatever().afterTicks(30);

        assertThat(reserve().of(Effect.SendToClient.class)).isEmpty();
    }

    @Test
    void aClientThatLacksRepliesNeedsNoTurn() {
        reserve();
        assertThat(reserve().of(Effect.SendToClient.class)).isEmpty();
        backup.commits(1, Steps.batch(request)).whatever();

        assertThat(reserve().of(Effect.SendToClient.class)).hasSize(1);
    }

    @Test
    void aMalformedReservationIsAPlainQuestion() {
        reserve();
        assertThat(reserve(Bytes.wrap(new byte[Reservation.LENGTH])).of(Effect.SendToClient.class))
                .hasSize(1);
    }
}
