package dev.quorate.simulator.check.local;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.simulator.observation.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One replica's stream in one epoch of MinBFT, put together from what all correct replicas have handled. This has no gaps and
 * forgets nothing, so it can tell which votes count (rule 3 of docs/internals/minbft.md) without starts or windows. L1 to L4 say that a
 * replica which knows only a part of the stream comes to the same result.
 */
final class CertifiedStream {
    /** Why a vote does not count. */
    record Flaw(Invariant invariant, String reason) {}

    /** A handled message. */
    final class Entry {
        final Statement statement;
        /** What it votes for; empty if it is no vote. */
        final Optional<Ballot> ballot;
        /** The sender's view once it has sent this. */
        final View view;
        /** The highest position that this message or an earlier one concerns. */
        final long highestPosition;

        private Optional<Flaw> flaw = Optional.empty();

        private Entry(Statement statement, Optional<Entry> before) {
            this.statement = statement;
            this.ballot = Ballot.of(statement.message());
            View was = before.map(entry -> entry.view).orElse(View.ZERO);
            this.view = statement.message() instanceof MinViewChange left
                            && left.view().compareTo(was) > 0
                    ? left.view()
                    : was;
            this.highestPosition = Math.max(
                    before.map(entry -> entry.highestPosition).orElse(0L),
                    ballot.map(vote -> vote.at().value()).orElse(0L));
        }

        /** The counter of the PREPARE that this vote is for. */
        long proposal() {
            return statement.message() instanceof MinCommit commit
                    ? commit.prepareUi().place()
                    : statement.place();
        }

        /** Why this vote does not count; empty if it does. */
        Optional<Flaw> flaw() {
            if (!ballot.orElseThrow().view().equals(view)) {
                return Optional.of(new Flaw(Invariant.SENDERS_VIEW, "its sender was in " + view));
            }
            Beginning beginning = beginnings.get(view);
            if (beginning == null) {
                return Optional.of(new Flaw(Invariant.ONE_BEGINNING, "its view has not begun"));
            }
            in(view).judge(beginning);
            return flaw;
        }
    }

    /** What the sender has sent while it was in one view. */
    private final class InView {
        /** Votes wait here until somebody asks, because the beginning may not be known when they are handled. */
        private final Deque<Entry> unjudged = new ArrayDeque<>();

        private final Set<Long> positions = new HashSet<>();
        private long highest;
        private Optional<Statement> newView = Optional.empty();

        private void judge(Beginning beginning) {
            while (!unjudged.isEmpty()) {
                Entry vote = unjudged.remove();
                vote.flaw = flawOf(vote, beginning);
                if (vote.flaw.isEmpty()) {
                    long at = vote.ballot.orElseThrow().at().value();
                    positions.add(at);
                    highest = Math.max(highest, at);
                }
            }
        }

        private Optional<Flaw> flawOf(Entry vote, Beginning beginning) {
            Ballot ballot = vote.ballot.orElseThrow();
            long at = ballot.at().value();
            if (vote.proposal() <= beginning.newView()) {
                return Optional.of(new Flaw(Invariant.NO_LOWER_COUNTER, "the PREPARE comes before the NEW-VIEW"));
            } else if (at <= beginning.low().value()) {
                return Optional.of(
                        new Flaw(Invariant.BELOW_THE_CHECKPOINT, "its view begins after " + beginning.low()));
            } else if (Beginnings.contradicts(beginning, ballot)) {
                return Optional.of(new Flaw(Invariant.COMMITTED_STAYS, "its view's beginning demands another batch"));
            } else if (vote.statement.message() instanceof MinPrepare && at <= highest) {
                return Optional.of(new Flaw(Invariant.NO_LOWER_COUNTER, "the primary had proposed at " + highest));
            } else if (positions.contains(at)) {
                return Optional.of(new Flaw(Invariant.ONE_VOTE, "its sender had voted at this position"));
            } else if (at <= highest - window) {
                return Optional.of(new Flaw(Invariant.ONE_VOTE, "its sender had voted a whole window above it"));
            }
            return Optional.empty();
        }
    }

    private final long window;
    private final Map<View, Beginning> beginnings;
    /** Everything that correct replicas have seen, handled or not. */
    private final Map<Long, ReplicaMessage> seen = new HashMap<>();

    private final NavigableMap<Long, Entry> handled = new TreeMap<>();
    private final NavigableMap<SequenceNumber, List<Entry>> votes = new TreeMap<>();
    private final Map<View, InView> views = new HashMap<>();

    /** @param beginnings the beginning of each view that has begun; the caller adds to it */
    CertifiedStream(long window, Map<View, Beginning> beginnings) {
        this.window = window;
        this.beginnings = beginnings;
    }

    /** A correct replica has seen a message. Returns an earlier one with the same counter, if that differs. */
    Optional<ReplicaMessage> see(Statement statement) {
        return Optional.ofNullable(seen.putIfAbsent(statement.place(), statement.message()))
                .filter(first -> !first.equals(statement.message()));
    }

    /** A correct replica has handled a message. So some correct replica has handled each earlier one of this epoch. */
    Entry handle(Statement statement) {
        Entry known = handled.get(statement.place());
        if (known != null) {
            return known;
        }
        Entry entry = new Entry(statement, before(statement.place()));
        handled.put(statement.place(), entry);
        if (entry.ballot.isPresent() && entry.ballot.get().view().equals(entry.view)) {
            in(entry.view).unjudged.add(entry);
            votes.computeIfAbsent(entry.ballot.get().at(), at -> new ArrayList<>())
                    .add(entry);
        } else if (statement.message() instanceof MinNewView begun
                && begun.view().equals(entry.view)) {
            in(entry.view).newView = in(entry.view).newView.or(() -> Optional.of(statement));
        }
        return entry;
    }

    private InView in(View view) {
        return views.computeIfAbsent(view, any -> new InView());
    }

    Optional<Entry> at(long place) {
        return Optional.ofNullable(handled.get(place));
    }

    /** The last handled message before a place. */
    Optional<Entry> before(long place) {
        return Optional.ofNullable(handled.lowerEntry(place)).map(Map.Entry::getValue);
    }

    /** The view for which the sender has left last. */
    View view() {
        return before(Long.MAX_VALUE).map(entry -> entry.view).orElse(View.ZERO);
    }

    /** The first NEW-VIEW that the sender sent while it was in that view. */
    Optional<Statement> newView(View view) {
        return in(view).newView;
    }

    /** The votes that count, for positions above {@code low} in views below {@code view}. */
    Stream<Entry> votes(SequenceNumber low, View view) {
        return votes.tailMap(low, false).values().stream()
                .flatMap(List::stream)
                .filter(vote -> vote.view.compareTo(view) < 0 && vote.flaw().isEmpty());
    }
}
