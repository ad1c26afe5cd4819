package dev.quorate.simulator.check;

import dev.quorate.core.Epoch;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Notice;
import dev.quorate.simulator.observation.Observation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Proposals whose values a PBFT backup has refused, as after a wrong clock, until their position commits or their view or epoch ends. */
final class RefusedProposals {
    private final List<PrePrepare> refused = new ArrayList<>();

    /** The replicas that have begun each epoch but the first. Looked up only. */
    private final Map<Epoch, Set<ReplicaId>> begun = new HashMap<>();

    private Set<ReplicaId> inLatestEpoch = Set.of();

    /** In the latest epoch. A slow backup may refuse a proposal that its peers have left behind. */
    private final Set<SequenceNumber> committed = new HashSet<>();

    private View view = View.ZERO;

    boolean exist() {
        return !refused.isEmpty();
    }

    void observe(Observation observation) {
        if (observation instanceof Observation.InEpoch began) {
            onEpoch(began.replica(), began.config().epoch());
        } else if (observation instanceof Observation.Applied applied
                && applied.effect() instanceof Effect.Report report
                && (begun.isEmpty() || inLatestEpoch.contains(applied.replica()))) {
            onNotice(report.notice());
        }
    }

    private void onEpoch(ReplicaId replica, Epoch epoch) {
        if (!begun.containsKey(epoch)) {
            inLatestEpoch = new HashSet<>();
            begun.put(epoch, inLatestEpoch);
            refused.clear();
            committed.clear();
            view = View.ZERO;
        }
        begun.get(epoch).add(replica);
    }

    private void onNotice(Notice notice) {
        if (notice instanceof Notice.Rejected rejected
                && rejected.reason() == RejectionReason.UNACCEPTABLE_VALUES
                && rejected.message().message() instanceof PrePrepare proposal) {
            refused.add(proposal);
        } else if (notice instanceof Notice.Committed commit) {
            committed.add(commit.sequenceNumber());
        } else if (notice instanceof Notice.ViewEntered entered
                && entered.view().compareTo(view) > 0) {
            view = entered.view();
        }
        refused.removeIf(proposal ->
                committed.contains(proposal.sequenceNumber()) || proposal.view().compareTo(view) < 0);
    }
}
