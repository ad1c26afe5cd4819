package dev.quorate.simulator.check.local;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Quorums;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** One correct replica from a start to its next crash or the end of its epoch: what all its {@link LocalInvariant invariants} share. */
final class ReplicaRun {
    final ReplicaId self;
    final ClusterConfig config;
    final Quorums quorums;
    final long window;
    /** The machine of each replica, by id. */
    final List<ReplicaId> machines;
    /** Whether the replica is in the epoch of its last run, and has its store. Then what it did there still binds it. */
    final boolean continues;

    final Facts facts;
    final EpochFacts epoch;
    final Knowledge knows;

    /** The view that it is in or has left for. */
    View view;
    /** The beginning of that view; empty until the replica has entered it. */
    Optional<Beginning> beginning = Optional.empty();

    SequenceNumber stable;
    /** The committed batch at the position that it has scheduled last; empty if that position is void. */
    Optional<Batch> scheduledBatch = Optional.empty();
    /** Whether it has found its state wrong or damaged. */
    boolean hasDiverged;

    long clockMillis;

    private final BiConsumer<Invariant, String> breaches;

    ReplicaRun(Observation.Began began, boolean continues, Facts facts, BiConsumer<Invariant, String> breaches) {
        this.self = began.id();
        this.config = began.config();
        this.quorums = Quorums.of(config);
        this.window = config.limits().get(Limit.WINDOW);
        this.machines = Facts.machinesOf(config);
        this.continues = continues;
        this.facts = facts;
        this.epoch = facts.of(config.epoch().code());
        this.knows = new Knowledge(self, quorums, config);
        this.view = began.status().view();
        this.stable = began.status().stable();
        this.breaches = breaches;
    }

    boolean isOwn(Message message) {
        return message instanceof ReplicaMessage own && own.replica().equals(self);
    }

    boolean isAboveWindow(SequenceNumber at) {
        return at.value() - stable.value() > window;
    }

    /** The replica has broken an invariant. {@code what} continues a sentence whose subject is the replica. */
    void breaks(Invariant invariant, String what) {
        breaches.accept(invariant, what);
    }

    /** MinBFT: a replica's stream. */
    CertifiedStream stream(ReplicaId of) {
        return epoch.streams.computeIfAbsent(of, any -> new CertifiedStream(window, epoch.begun));
    }

    /** The replica accepts a beginning of a view. It must keep everything that was committed in lower views. */
    void accepts(Beginning accepted) {
        List<Beginning> known = epoch.beginnings.computeIfAbsent(accepted.view(), any -> new ArrayList<>());
        if (!known.contains(accepted)) {
            known.add(accepted);
            epoch.committed.tailMap(accepted.low(), false).values().forEach(ballot -> requireKept(ballot, accepted));
        }
    }

    /** The replica commits a batch by a quorum's votes. A higher view may have begun already. */
    void commits(Ballot ballot) {
        Ballot first = epoch.committed.get(ballot.at());
        if (first != null && !first.digest().equals(ballot.digest())) {
            breaks(
                    first.view().equals(ballot.view()) ? Invariant.ONE_BATCH_IN_A_VIEW : Invariant.COMMITTED_STAYS,
                    "commits " + ballot + ", but a correct replica has committed " + first);
        } else if (first == null || ballot.view().compareTo(first.view()) < 0) {
            epoch.committed.put(ballot.at(), ballot);
            epoch.beginnings
                    .tailMap(ballot.view(), false)
                    .values()
                    .forEach(later -> later.forEach(accepted -> requireKept(ballot, accepted)));
        }
    }

    private void requireKept(Ballot committed, Beginning later) {
        if (later.view().compareTo(committed.view()) > 0
                && committed.at().isAfter(later.low())
                && !Beginnings.demanded(later, committed.at()).equals(Optional.of(committed.digest()))) {
            breaks(
                    Invariant.COMMITTED_STAYS,
                    "shows that a view loses a batch: " + committed + " is committed, but a correct replica accepts "
                            + later);
        }
    }
}
