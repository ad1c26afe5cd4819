package dev.quorate.simulator.check;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MessageType.Proof;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Results;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Quorums;
import dev.quorate.simulator.observation.Violation;
import dev.quorate.simulator.observation.Words;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Nothing leaves a correct replica before its disk has all that the replica needs to keep its word. docs/internals/invariants.md lists what has
 * to be written, and what has to be synced. The disk says what is synced: this checker never reads {@code Persist.binds}.
 */
public final class DurableFirstChecker implements Checker {
    private record Proposal(long epoch, View view, SequenceNumber at, Digest digest) {
        private Proposal(Verified<? extends Message> said, View view, SequenceNumber at, Digest digest) {
            this(said.envelope().membershipEpoch(), view, at, digest);
        }
    }

    private record Vote(Proposal proposal, ReplicaId voter) {}

    private record BatchAt(SequenceNumber at, Digest digest) {}

    /** A message of which the replica needs one for each view, position or counter. */
    private record Numbered(MessageType type, long epoch, long number) {
        private Numbered(Verified<? extends Message> message, long number) {
            this(message.message().type(), message.envelope().membershipEpoch(), number);
        }
    }

    private record Counter(long place) {}

    private record Draft(Digest message) {}

    private record StableAt(SequenceNumber at) {}

    /** What is on the disk of one replica. The sets hold the records above. */
    private static final class Shelf {
        private final Set<Object> durable = new HashSet<>();
        private final List<Object> unsynced = new ArrayList<>();
        private final Set<SequenceNumber> states = new HashSet<>();
        /** The highest durable STABLE. */
        private long stable;

        private boolean mayDefer;
        private boolean isSynced = true;
        /** An unsynced record for which all further effects have to wait. */
        private Optional<Message> awaited = Optional.empty();
        /** The highest counter that it has used, and the highest that it has forgotten: others may give it these back. */
        private long lastSaid;

        private long lastForgotten;

        private boolean isWritten(Object item) {
            return durable.contains(item) || unsynced.contains(item);
        }

        private void sync() {
            for (Object item : unsynced) {
                durable.add(item);
                if (item instanceof StableAt proof) {
                    stable = Math.max(stable, proof.at.value());
                }
            }
            dropUnsynced();
        }

        private void dropUnsynced() {
            unsynced.clear();
            isSynced = true;
            awaited = Optional.empty();
        }
    }

    /** By the code of their epoch. */
    private final Map<Long, ClusterConfig> configs = new HashMap<>();

    private final Map<ReplicaId, Shelf> shelves = new HashMap<>();
    private final Set<ReplicaId> withoutStore = new HashSet<>();
    /** As which member each machine speaks, where that is not the one with its number. */
    private final Map<ReplicaId, Peer> members = new HashMap<>();

    /** @param first the configuration with which the run begins */
    public DurableFirstChecker(ClusterConfig first) {
        configs.put(first.epoch().code(), first);
    }

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (observation instanceof Observation.Kept kept) {
            return kept(kept);
        } else if (observation instanceof Observation.Applied applied) {
            return shelf(applied.replica())
                    .awaited
                    .flatMap(record -> violation(
                            applied.atNanos(),
                            applied.replica(),
                            "goes on with " + applied.effect().getClass().getSimpleName() + " before it has synced "
                                    + record));
        } else if (observation instanceof Observation.Counted counted
                && !shelf(counted.replica()).durable.contains(new Draft(counted.message()))) {
            return violation(counted.atNanos(), counted.replica(), "moved its counter before it had kept the draft");
        } else if (observation instanceof Observation.Said said && !withoutStore.contains(said.replica())) {
            return missing(shelf(said.replica()), said.message())
                    .flatMap(what -> violation(
                            said.atNanos(), said.replica(), "said " + said.message() + " before it had kept " + what));
        }
        follow(observation);
        return Optional.empty();
    }

    private void follow(Observation observation) {
        if (observation instanceof Observation.Stored stored) {
            Shelf shelf = shelf(stored.replica());
            if (!shelf.isSynced && !maySyncLater(stored.record().message(), stored.replica())) {
                shelf.awaited = Optional.of(stored.record().message());
            }
        } else if (observation instanceof Observation.Synced synced) {
            shelf(synced.replica()).sync();
        } else if (observation instanceof Observation.Restarted restarted) {
            restarted(restarted.replica(), restarted.remembers());
        } else if (observation instanceof Observation.InEpoch began) {
            configs.put(began.config().epoch().code(), began.config());
            new Places(began.config())
                    .memberAt(new Peer.OfReplica(began.replica()))
                    .ifPresent(member -> members.put(began.replica(), member));
        } else if (observation instanceof Observation.Began began) {
            shelf(began.replica()).mayDefer = true;
        } else if (observation instanceof Observation.Rejoined rejoined) {
            withoutStore.remove(rejoined.replica());
        } else if (observation instanceof Observation.DraftKept kept) {
            shelf(kept.replica()).unsynced.add(new Draft(kept.message()));
        } else if (observation instanceof Observation.StateKept kept) {
            shelf(kept.replica()).states.add(kept.sequenceNumber());
        }
    }

    /** The records that have survived follow. They have to be durable. */
    private void restarted(ReplicaId replica, boolean remembers) {
        Shelf before = shelf(replica);
        before.dropUnsynced();
        before.mayDefer = false;
        if (!remembers) {
            shelves.remove(replica);
            shelf(replica).lastForgotten = before.lastSaid;
            withoutStore.add(replica);
        }
    }

    private Optional<Violation> kept(Observation.Kept kept) {
        Shelf shelf = shelf(kept.replica());
        kept.records().forEach(record -> put(shelf.unsynced, record, kept.replica()));
        shelf.isSynced = false;
        if (kept.durable()) {
            shelf.sync();
        } else if (!shelf.mayDefer) {
            return violation(kept.atNanos(), kept.replica(), "treats unsynced records as durable");
        }
        return Optional.empty();
    }

    private boolean maySyncLater(Message record, ReplicaId machine) {
        return record instanceof PrePrepare
                || (record instanceof Results results && !results.isVoiding())
                || ((record instanceof MinPrepare || record instanceof MinCommit) && !isOwn(record, machine));
    }

    private boolean isOwn(Message message, ReplicaId machine) {
        return members.getOrDefault(machine, new Peer.OfReplica(machine))
                .equals(new Peer.OfReplica(((ReplicaMessage) message).replica()));
    }

    private Shelf shelf(ReplicaId replica) {
        return shelves.computeIfAbsent(replica, id -> new Shelf());
    }

    private void put(List<Object> items, Verified<? extends Message> record, ReplicaId machine) {
        Message message = record.message();
        if (message instanceof PrePrepare m) {
            items.add(new Proposal(record, m.view(), m.sequenceNumber(), m.digest()));
            m.batch().ifPresent(batch -> items.add(new BatchAt(m.sequenceNumber(), batch.digest())));
        } else if (message instanceof BatchBody m) {
            items.add(new BatchAt(m.sequenceNumber(), m.batch().digest()));
        } else if (message instanceof Prepare m) {
            items.add(new Vote(new Proposal(record, m.view(), m.sequenceNumber(), m.digest()), m.replica()));
        } else if (message instanceof Stable m) {
            items.add(new StableAt(m.certificate().sequenceNumber()));
        } else if (message.type().proof() == Proof.UI && isOwn(message, machine)) {
            items.add(new Counter(record.ui().place()));
        } else {
            numbered(record).ifPresent(items::add);
        }
    }

    private static Optional<Numbered> numbered(Verified<? extends Message> record) {
        return switch (record.message()) {
            case NewView m -> Optional.of(new Numbered(record, m.view().number()));
            case ViewChange m -> Optional.of(new Numbered(record, m.view().number()));
            case Checkpoint m ->
                Optional.of(new Numbered(record, m.sequenceNumber().value()));
            default -> Optional.empty();
        };
    }

    /** What should be on disk before this leaves, and is not; empty if nothing. */
    private Optional<String> missing(Shelf shelf, Verified<? extends Message> said) {
        Message message = said.message();
        if (message instanceof PrePrepare m) {
            return proposal(shelf, new Proposal(said, m.view(), m.sequenceNumber(), m.digest()), shelf::isWritten);
        } else if (message instanceof Prepare m) {
            return proposal(shelf, new Proposal(said, m.view(), m.sequenceNumber(), m.digest()), shelf::isWritten);
        } else if (message instanceof Commit m) {
            return certificate(shelf, new Proposal(said, m.view(), m.sequenceNumber(), m.digest()));
        } else if (message instanceof Checkpoint m && !shelf.states.contains(m.sequenceNumber())) {
            return Optional.of("the state");
        } else if (message.type().proof() == Proof.UI) {
            long counter = said.ui().place();
            shelf.lastSaid = Math.max(shelf.lastSaid, counter);
            return unless(counter <= shelf.lastForgotten || shelf.durable.contains(new Counter(counter)), "it");
        }
        return numbered(said).flatMap(item -> unless(shelf.durable.contains(item), "it"));
    }

    private Optional<String> certificate(Shelf shelf, Proposal proposal) {
        ClusterConfig config = configs.get(proposal.epoch);
        long prepares = config.replicas().stream()
                .filter(voter -> shelf.durable.contains(new Vote(proposal, voter.id())))
                .count();
        return proposal(shelf, proposal, shelf.durable::contains)
                .or(() -> unless(prepares >= Quorums.of(config).q() - 1, "more than " + prepares + " PREPAREs"));
    }

    /** The view and the window have to be durable for every vote: they tell a replica after a crash where it may have voted. */
    private Optional<String> proposal(Shelf shelf, Proposal proposal, Predicate<Object> isKept) {
        ClusterConfig config = configs.get(proposal.epoch);
        boolean batch = proposal.digest.equals(Batches.nullBatch().digest())
                || isKept.test(new BatchAt(proposal.at, proposal.digest));
        boolean view = proposal.view.equals(View.ZERO)
                || shelf.durable.contains(new Numbered(MessageType.NEW_VIEW, proposal.epoch, proposal.view.number()));
        long high = Math.max(shelf.stable, config.epoch().begin().value())
                + config.limits().get(Limit.WINDOW);
        return unless(isKept.test(proposal), "the proposal")
                .or(() -> unless(batch, "the batch"))
                .or(() -> unless(view, "the NEW-VIEW"))
                .or(() -> unless(proposal.at.value() <= high, "the STABLE of that window"));
    }

    private static Optional<String> unless(boolean there, String what) {
        return there ? Optional.empty() : Optional.of(what);
    }

    private static Optional<Violation> violation(long atNanos, ReplicaId replica, String what) {
        return Optional.of(Invariant.DURABLE_FIRST.violated("At " + Words.at(atNanos) + " " + replica + " " + what
                + ". If the power failed now, it could contradict itself when it is back."));
    }
}
