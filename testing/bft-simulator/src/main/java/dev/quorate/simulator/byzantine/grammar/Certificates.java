package dev.quorate.simulator.byzantine.grammar;

import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Assembles certificates: sound ones where enough votes are known, and ones with every kind of flaw. */
final class Certificates {
    /**
     * The votes for one thing.
     *
     * @param isVote whether a message is such a vote
     * @param voteOf what a replica would send as its vote
     */
    record Ballot<M extends ReplicaMessage>(
            MessageType type, Class<M> kind, Predicate<M> isVote, Function<ReplicaId, M> voteOf) {
        /** Votes that differ only in their sender. */
        static <M extends ReplicaMessage> Ballot<M> of(MessageType type, Class<M> kind, Function<ReplicaId, M> voteOf) {
            return new Ballot<>(type, kind, vote -> vote.equals(voteOf.apply(vote.replica())), voteOf);
        }
    }

    private final Parts parts;
    private final Choices choices;

    Certificates(Parts parts) {
        this.parts = parts;
        this.choices = parts.choices;
    }

    /** The genuine votes of {@code voters}, the liar's own first. */
    <M extends ReplicaMessage> List<Signed<M>> genuine(Ballot<M> ballot, List<ReplicaId> voters) {
        List<Signed<M>> votes = new ArrayList<>();
        if (voters.contains(parts.self)) {
            votes.add(parts.seal(ballot.voteOf().apply(parts.self)).signed());
        }
        for (Verified<M> known : parts.known(ballot.type(), ballot.kind())) {
            M vote = known.message();
            if (ballot.isVote().test(vote) && without(voters, votes).contains(vote.replica())) {
                votes.add(known.signed());
            }
        }
        return votes;
    }

    /** A certificate of {@code count} votes, from the first ones that are known. */
    <M extends ReplicaMessage> List<Signed<M>> of(
            int count, List<ReplicaId> voters, Ballot<M> ballot, List<Ballot<M>> nearMisses) {
        return from(genuine(ballot, voters), count, voters, ballot, nearMisses);
    }

    /**
     * A certificate of the first {@code count} of these votes.
     *
     * @param nearMisses votes that differ from the right ones in one field
     */
    <M extends ReplicaMessage> List<Signed<M>> from(
            List<Signed<M>> votes, int count, List<ReplicaId> voters, Ballot<M> ballot, List<Ballot<M>> nearMisses) {
        if (choices.departs("with an empty certificate")) {
            return List.of();
        } else if (choices.departs("with a vote too few")) {
            return sorted(first(count - 1, votes));
        } else if (choices.departs("with a vote too many")) {
            return sorted(first(count + 1, votes));
        } else if (choices.departs("with votes in reverse order")) {
            return sorted(first(count, votes)).reversed();
        } else if (choices.departs("with one vote twice")) {
            List<Signed<M>> rest = first(count - 1, votes);
            return with(rest, choices.pick(rest));
        } else if (choices.departs("with forged votes")) {
            return forged(count, voters, ballot);
        } else if (choices.departs("with one wrong vote")) {
            return withWrongVote(votes, count, voters, ballot, nearMisses);
        }
        return sorted(first(count, votes));
    }

    /** Votes in the names of the first voters, whether these have sent them or not. */
    <M extends ReplicaMessage> List<Signed<M>> forged(int count, List<ReplicaId> voters, Ballot<M> ballot) {
        return first(count, voters).stream()
                .map(voter -> parts.seal(ballot.voteOf().apply(voter)).signed())
                .toList();
    }

    /** The right votes are the liar's and the first others, or only others: then the liar can sign the wrong one. */
    private <M extends ReplicaMessage> List<Signed<M>> withWrongVote(
            List<Signed<M>> votes, int count, List<ReplicaId> voters, Ballot<M> ballot, List<Ballot<M>> nearMisses) {
        List<Signed<M>> right = first(count - 1, votes.subList(Math.min(choices.below(2), votes.size()), votes.size()));
        List<ReplicaId> unused = without(voters, right);
        List<Signed<M>> wrong = new ArrayList<>();
        for (ReplicaId voter : unused) {
            if (!voter.equals(parts.self)) {
                wrong.add(parts.seal(ballot.voteOf().apply(voter)).signed());
            }
        }
        nearMisses.forEach(miss -> wrong.addAll(genuine(miss, unused)));
        if (!voters.contains(parts.self)) {
            wrong.addAll(genuine(ballot, List.of(parts.self)));
        }
        for (Verified<M> old : parts.old(ballot.type(), ballot.kind())) {
            if (ballot.isVote().test(old.message())
                    && unused.contains(old.message().replica())) {
                wrong.add(old.signed());
            }
        }
        return with(right, choices.pick(wrong));
    }

    // --- checkpoints

    /** The states for which other replicas have vouched, the newest first. */
    List<Checkpoint> states() {
        List<Checkpoint> states = new ArrayList<>();
        parts.said(MessageType.CHECKPOINT, Checkpoint.class).forEach(vote -> {
            if (states.stream().noneMatch(known -> isForSame(known, vote))) {
                states.add(vote);
            }
        });
        states.sort(Comparator.comparing(Checkpoint::sequenceNumber).reversed());
        return states;
    }

    /** A certificate for one of these states. */
    StableCertificate stable() {
        if (choices.departs("with the certificate of the epoch's first state")) {
            return StableCertificate.ofBegin(parts.config.epoch());
        }
        Checkpoint state = choices.pick(states());
        List<Ballot<Checkpoint>> misses =
                nearMisses(state).stream().map(Certificates::ballot).toList();
        if (choices.departs("with forged votes for an invented state")) {
            return new StableCertificate(forged(parts.quorums.certificate(), parts.replicas(), choices.pick(misses)));
        }
        return new StableCertificate(of(parts.quorums.certificate(), parts.replicas(), ballot(state), misses));
    }

    /** Votes for another root, another position, and another end of the epoch. */
    List<Checkpoint> nearMisses(Checkpoint vote) {
        SequenceNumber at = vote.sequenceNumber();
        int interval = parts.config.limits().get(Limit.CHECKPOINT_INTERVAL);
        return List.of(
                new Checkpoint(vote.replica(), at, Parts.INVENTED, vote.streams(), vote.next()),
                new Checkpoint(vote.replica(), at.plus(interval), vote.root(), vote.streams(), vote.next()),
                new Checkpoint(vote.replica(), at.next(), vote.root(), vote.streams(), vote.next()),
                vote.endingWith(Parts.INVENTED));
    }

    private static Ballot<Checkpoint> ballot(Checkpoint state) {
        return new Ballot<>(
                MessageType.CHECKPOINT,
                Checkpoint.class,
                vote -> isForSame(vote, state),
                voter -> new Checkpoint(voter, state.sequenceNumber(), state.root(), state.streams(), state.next()));
    }

    private static boolean isForSame(Checkpoint one, Checkpoint other) {
        return one.sequenceNumber().equals(other.sequenceNumber())
                && one.root().equals(other.root())
                && one.next().equals(other.next());
    }

    // --- lists

    private static <M extends ReplicaMessage> List<ReplicaId> without(List<ReplicaId> voters, List<Signed<M>> votes) {
        List<ReplicaId> rest = new ArrayList<>(voters);
        votes.forEach(vote -> rest.remove(vote.message().replica()));
        return rest;
    }

    private static <T> List<T> first(int count, List<T> all) {
        if (all.size() < count) {
            throw new Choices.DeadEnd();
        }
        return all.subList(0, count);
    }

    private static <M extends ReplicaMessage> List<Signed<M>> with(List<Signed<M>> votes, Signed<M> another) {
        return sorted(Stream.concat(votes.stream(), Stream.of(another)).toList());
    }

    private static <M extends ReplicaMessage> List<Signed<M>> sorted(List<Signed<M>> votes) {
        List<Signed<M>> sorted = new ArrayList<>(votes);
        sorted.sort(Comparator.comparing(vote -> vote.message().replica()));
        return sorted;
    }
}
