package dev.quorate.core.smr.execution;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.List;

/** What follows at one replica from the REJOINs and changes that are ordered: how its epoch ends. */
final class Replicated {
    private static final ReplicaId SELF = new ReplicaId(0);

    private final ConfigAndKeys keys;
    final ClusterConfig config;
    final EpochEnd end;
    private final Rejoins rejoins;

    /** Before anything is ordered. */
    Replicated(ConfigAndKeys keys, ClusterConfig config) {
        this.keys = keys;
        this.config = config;
        Window window = new Window(config.limits(), config.epoch().begin());
        int weak = QuorumSystem.of(config.protocol(), config.n()).weak();
        this.end = new EpochEnd(config, window);
        this.rejoins = new Rejoins(SELF, config, weak, end, window, new Effects());
    }

    /** Another replica that gets the state of this one, or this one after a restart. */
    Replicated copy() {
        return withStateIn(config);
    }

    /** The same replica in the next epoch. */
    Replicated next() {
        return withStateIn(config.followedBy(handover().configuration(), end.at(), Digest.sha256(Bytes.EMPTY)));
    }

    private Replicated withStateIn(ClusterConfig of) {
        Replicated other = new Replicated(keys, of);
        other.end.restore(end.snapshot());
        other.rejoins.restore(rejoins.snapshot());
        return other;
    }

    /** How the epoch ends, as far as that is known. */
    Handover handover() {
        List<Signed<Checkpoint>> votes = config.replicas().stream()
                .map(replica -> new Checkpoint(replica.id(), end.at(), Digest.sha256(Bytes.EMPTY)))
                .map(vote -> new Signed<>(vote.endingWith(end.nextAt(end.at()).orElseThrow()), Bytes.EMPTY))
                .toList();
        return end.provenBy(new StableCertificate(votes), SELF).orElseThrow();
    }

    /** For whose sake it ends. */
    Renewal renewal() {
        return Renewal.decode(handover().configuration()).orElseThrow();
    }

    /** A REJOIN of PBFT is executed. */
    void rejoin(int replica, long at) {
        rejoin(replica, at, Bytes.EMPTY);
    }

    /** The same with that identity of a USIG. */
    void rejoin(int replica, long at, Bytes usig) {
        rejoins.execute(new Rejoin(new ReplicaId(replica), 1, 0, nonce(at), usig), new SequenceNumber(at));
    }

    /** That of the REJOIN at a position. */
    static Bytes nonce(long at) {
        return Digest.sha256(ByteBuffer.allocate(Long.BYTES).putLong(at).array())
                .toBytes();
    }

    /** What goes into a state. */
    Bookkeeping.Head encoded() {
        return new Bookkeeping.Head(0, end.snapshot(), rejoins.snapshot(), Bytes.EMPTY);
    }
}
