package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.bytes;
import static dev.quorate.core.pbft.Steps.checkpoint;
import static dev.quorate.core.pbft.Steps.commit;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.prepare;
import static dev.quorate.core.pbft.Steps.seq;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.TimerId;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Replica 1 has forgotten what it said, and is told so when it starts. */
class RejoinStepsTest {
    private static final long END = 64;

    private final ConfigAndKeys keys = ConfigAndKeys.pbft(4);
    private final Steps replica = Steps.replica(1, Limits.defaults());
    private Rejoin rejoin;

    @BeforeEach
    void starts() {
        replica.on(new Event.Recovered(new TreeMap<>(), List.of(), true, false)).nothingElse();
        replica.on(new Event.Started(bytes("secret"))).startsTimer().nothingElse();
        rejoin = said(replica.on(new Event.TimerFired(new TimerId(TimerId.Kind.STATUS, View.ZERO)))
                        .effects())
                .findFirst()
                .orElseThrow();
    }

    private static Stream<Rejoin> said(List<Effect> effects) {
        return effects.stream()
                .filter(effect -> effect instanceof Effect.Broadcast broadcast
                        && broadcast.message().message() instanceof Rejoin)
                .map(effect -> (Rejoin) ((Effect.Broadcast) effect).message().message());
    }

    @Test
    @DisplayName("C6 it executes what the others order, and votes for nothing")
    void c6ItOnlyListens() {
        Batch batch = batch(replica.request(0, 1, "a"));
        replica.on(prePrepare(0, 1, batch)).nothingElse();
        replica.on(prepare(2, 0, 1, batch)).nothingElse();
        replica.on(prepare(3, 0, 1, batch)).nothingElse();
        replica.on(commit(0, 0, 1, batch)).nothingElse();
        replica.on(commit(2, 0, 1, batch)).nothingElse();
        replica.on(commit(3, 0, 1, batch)).executes(1, "a").nothingElse();
    }

    @Test
    @DisplayName("C6 it follows the others to their view, and says no VIEW-CHANGE")
    void c6ItFollowsSilently() {
        replica.on(new ReqViewChange(new ReplicaId(2), new View(1))).nothingElse();
        replica.on(new ReqViewChange(new ReplicaId(3), new View(1))).nothingElse();
        assertThat(replica.status().view()).isEqualTo(new View(1));
    }

    @Test
    @DisplayName("C6 when the epoch ends for its sake it remembers all that counts in the next one")
    void c6TheEpochEndsForIt() {
        assertThat(end(rejoin.nonce()).memory().hasLostStore()).isFalse();
    }

    /** Perhaps it was in that epoch already, and has forgotten that, too. */
    @Test
    @DisplayName("C6 when the epoch ends for an earlier life of it, or for others, it has to ask again in the next one")
    void c6TheEpochEndsForSomethingElse() {
        assertThat(end(Digest.sha256(Bytes.EMPTY).toBytes()).memory().hasLostStore())
                .isTrue();
    }

    /** It is shown that the epoch has ended for its REJOIN with that nonce. */
    private Effect.EndEpoch end(Bytes nonce) {
        Bytes configuration = Renewal.of(keys.config())
                .with(new ReplicaId(1), nonce, Bytes.EMPTY)
                .encode();
        List<Signed<Checkpoint>> votes = Stream.of(0, 2, 3)
                .map(other -> keys.replicaSealer(other)
                        .seal(checkpoint(other, END, Digest.sha256(Bytes.EMPTY))
                                .endingWith(Digest.sha256(configuration)))
                        .signed())
                .toList();
        List<Effect> effects = replica.on(new Handover(new ReplicaId(0), new StableCertificate(votes), configuration))
                .effects();
        assertThat(effects)
                .first()
                .isInstanceOfSatisfying(
                        Effect.Persist.class,
                        kept -> assertThat(kept.sequenceNumber()).isEqualTo(seq(END + 1)));
        return (Effect.EndEpoch) effects.get(effects.size() - 1);
    }
}
