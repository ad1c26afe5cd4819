package dev.quorate.simulator.check.local;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.observation.Quorums;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The evidence that a replica has been given since it started in its epoch: by peers, by its store, or by itself. The replica may
 * have dropped some of it. But whatever it does has to follow from this.
 */
final class Knowledge {
    /** @param clockMillis what the replica's clock showed when the batch first came */
    record Held(Batch batch, long clockMillis) {}

    /** @param view in which a quorum has voted for it; empty if {@code f+1} peers report it as committed */
    record Decision(Digest digest, Optional<View> view) {}

    private record State(Digest root, Optional<Digest> next) {}

    /** The votes for one position. */
    private static final class Position {
        private final Set<Ballot> proposals = new HashSet<>(2);
        /** The proposals that were in the store at the start. */
        private final List<Ballot> recovered = new ArrayList<>();

        private final Tally<Ballot> prepares = new Tally<>();
        private final Tally<Ballot> commits = new Tally<>();
        private final Tally<Digest> reports = new Tally<>();
        private final Tally<State> checkpoints = new Tally<>();
        private final List<CertifiedStream.Entry> handledVotes = new ArrayList<>();
    }

    private final ReplicaId self;
    private final Quorums quorums;
    private final Epoch epoch;
    private final long checkpointInterval;
    private final Map<Digest, Held> batches = new HashMap<>();
    private final Map<Long, Position> positions = new HashMap<>();

    Knowledge(ReplicaId self, Quorums quorums, ClusterConfig config) {
        this.self = self;
        this.quorums = quorums;
        this.epoch = config.epoch();
        this.checkpointInterval = config.limits().get(Limit.CHECKPOINT_INTERVAL);
        add(Batches.nullBatch(), 0);
    }

    private Position at(SequenceNumber at) {
        return at(at.value());
    }

    private Position at(long at) {
        return positions.computeIfAbsent(at, any -> new Position());
    }

    void add(Batch batch, long clockMillis) {
        batches.putIfAbsent(batch.digest(), new Held(batch, clockMillis));
    }

    void add(ReplicaMessage message) {
        if (message instanceof Prepare m) {
            at(m.sequenceNumber()).prepares.add(Ballot.of(m).orElseThrow(), m.replica());
        } else if (message instanceof Commit m) {
            at(m.sequenceNumber()).commits.add(Ballot.of(m).orElseThrow(), m.replica());
        } else if (message instanceof PrePrepare m) {
            at(m.sequenceNumber()).proposals.add(Ballot.of(m).orElseThrow());
        } else if (message instanceof Checkpoint m) {
            at(m.sequenceNumber()).checkpoints.add(new State(m.root(), m.next()), m.replica());
        } else if (message instanceof Committed m && !m.replica().equals(self)) {
            SequenceNumber at = m.from();
            for (Digest digest : m.digests()) {
                at(at).reports.add(digest, m.replica());
                at = after(at, digest);
            }
        }
    }

    /** PBFT: the store has this proposal. The replica counts its own votes for it again, without sending them. */
    void addRecovered(Ballot proposal) {
        at(proposal.at()).recovered.add(proposal);
    }

    /** PBFT: recovery has read all records, and stored the missing ones. What these prepare has the replica's own COMMIT. */
    void endRecovery() {
        for (Position position : positions.values()) {
            position.recovered.stream().filter(this::isPrepared).forEach(ballot -> position.commits.add(ballot, self));
        }
    }

    /** MinBFT: a vote counts only once its turn has come. */
    void addHandled(CertifiedStream.Entry vote) {
        at(vote.ballot.orElseThrow().at()).handledVotes.add(vote);
    }

    /** The first position after a batch that is not void: a marker voids those up to the next checkpoint. */
    SequenceNumber after(SequenceNumber at, Digest batch) {
        boolean isMarker = batch.equals(Batch.MARKER.digest());
        return at.plus(1 + (isMarker ? Math.floorMod(-at.value(), checkpointInterval) : 0));
    }

    Optional<Held> batch(Digest digest) {
        return Optional.ofNullable(batches.get(digest));
    }

    boolean isProposed(Ballot ballot) {
        return at(ballot.at()).proposals.contains(ballot);
    }

    boolean isRecovered(Ballot ballot) {
        return at(ballot.at()).recovered.contains(ballot);
    }

    /** PBFT: whether it has the proposal and {@code q-1} PREPAREs for it. */
    boolean isPrepared(Ballot ballot) {
        return isProposed(ballot) && at(ballot.at()).prepares.count(ballot) >= quorums.q() - 1;
    }

    /** The roots that are proven stable at a position: one at most, unless too many replicas are faulty. */
    List<Digest> stableRoots(SequenceNumber at) {
        if (at.equals(epoch.begin())) {
            return List.of(epoch.state());
        }
        Tally<State> votes = at(at).checkpoints;
        return votes.values().stream()
                .filter(state -> votes.count(state) >= quorums.q())
                .map(State::root)
                .toList();
    }

    /** What is proven committed at a position. Proofs by votes come first. */
    List<Decision> decisions(SequenceNumber at) {
        Position position = at(at);
        List<Decision> decisions = new ArrayList<>(1);
        for (Ballot ballot : position.commits.values()) {
            if (position.commits.count(ballot) >= quorums.q()) {
                decisions.add(new Decision(ballot.digest(), Optional.of(ballot.view())));
            }
        }
        for (CertifiedStream.Entry vote : position.handledVotes) {
            if (vote.statement.message() instanceof MinPrepare proposal && hasQuorum(vote, position)) {
                decisions.add(new Decision(proposal.digest(), Optional.of(proposal.view())));
            }
        }
        for (Digest digest : position.reports.values()) {
            if (position.reports.count(digest) >= quorums.weak()) {
                decisions.add(new Decision(digest, Optional.empty()));
            }
        }
        return decisions;
    }

    /** Votes that count are of distinct replicas: each has one at a position of a view. */
    private boolean hasQuorum(CertifiedStream.Entry proposal, Position position) {
        int votes = 0;
        for (CertifiedStream.Entry vote : position.handledVotes) {
            if (vote.proposal() == proposal.proposal()
                    && vote.ballot.equals(proposal.ballot)
                    && vote.flaw().isEmpty()) {
                votes++;
            }
        }
        return votes >= quorums.q() && proposal.flaw().isEmpty();
    }

    /** The batch that is proven committed at a position, if the replica has it. */
    Optional<Batch> committedBatch(SequenceNumber at) {
        List<Decision> decisions = decisions(at);
        return decisions.isEmpty()
                ? Optional.empty()
                : batch(decisions.get(0).digest()).map(Held::batch);
    }

    boolean isCommitted(SequenceNumber at, Digest digest) {
        for (Decision decision : decisions(at)) {
            if (decision.digest().equals(digest)) {
                return true;
            }
        }
        return false;
    }

    /** MinBFT: the handled votes at a position, whether they count or not. */
    List<CertifiedStream.Entry> handledVotes(SequenceNumber at) {
        return at(at).handledVotes;
    }
}
