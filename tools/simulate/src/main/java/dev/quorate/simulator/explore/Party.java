package dev.quorate.simulator.explore;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Invariant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A correct replica or client of the simulator, which the search drives one input at a time. Not thread-safe. */
abstract class Party {
    final World world;
    final Peer peer;

    final List<Notice.Committed> committed = new ArrayList<>();

    private final List<Sent> sent = new ArrayList<>();
    /** The fingerprints of what it has sent, each with its receiver: sending it again changes nothing. */
    private final Set<Long> told = new HashSet<>();

    private long toldPrint;
    /** The fingerprint of what it has done since it was started last. */
    private long donePrint;
    /** The fingerprint of the records that a loss of power would cost. */
    private long unsyncedPrint;

    Party(World world, Peer peer) {
        this.world = world;
        this.peer = peer;
    }

    /** Hands it an input. What follows from that is left to the scheduler. */
    abstract void take(Input input);

    /** The configuration that it is in. */
    abstract ClusterConfig config();

    /** The fingerprint of where it stands. */
    abstract long statusPrint();

    /** What it is still waiting for; empty if nothing. */
    abstract Optional<String> unfinished();

    /** It is about to send a packet, to the first of its receivers. */
    void beforeSending() {}

    /** Hands it an input, and lets it finish all that takes no time. */
    void apply(Input input) {
        if (input instanceof Input.Tick tick) {
            runUntil(config().limits().period(Limit.STATUS_INTERVAL).toNanos() * tick.intervals());
        } else {
            take(input);
            runUntil(world.now());
        }
    }

    private void runUntil(long nanos) {
        while (world.violation().isEmpty() && world.scheduler().step(nanos)) {
            if (world.scheduler().executed() > Playback.MAX_STEPS) {
                world.violated(Invariant.BOUNDED_WORK.violated(peer + " does not come to rest"));
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // The cast makes one letter for each frame.
    final void sends(Letter letter, int receiver, int round) {
        int last = sent.size() - 1;
        if (last >= 0 && sent.get(last).letter() == letter && sent.get(last).round() == round) {
            sent.set(last, new Sent(letter, sent.get(last).receivers() | 1 << receiver, round));
        } else {
            sent.add(new Sent(letter, 1 << receiver, round));
        }
        long print = Fingerprints.mix(letter.print(), receiver);
        toldPrint += told.add(print) ? print : 0;
    }

    final List<Sent> sent() {
        return sent;
    }

    final void did(long print) {
        donePrint += Fingerprints.mix(print, 0);
    }

    /** What it did before counts only as far as it finds that in its store. */
    final void restarts() {
        donePrint = 1;
    }

    final void leftUnsynced(long print) {
        unsyncedPrint += Fingerprints.mix(print, 1);
    }

    final void synced() {
        unsyncedPrint = 0;
    }

    /** Stands for what it has sent, stored and executed, and for its status. The order of these does not matter. */
    final long print() {
        return Fingerprints.mix(Fingerprints.mix(toldPrint, donePrint + unsyncedPrint), statusPrint());
    }
}
