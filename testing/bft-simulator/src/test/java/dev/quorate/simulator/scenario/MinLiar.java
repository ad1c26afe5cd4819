package dev.quorate.simulator.scenario;

import static dev.quorate.simulator.scenario.Scripts.LATER;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Signed;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A faulty replica of MinBFT that a test plays. Whatever it says with its USIG, it can tell anybody whenever it likes. */
final class MinLiar {
    private final Scenario scenario;
    private final PlayedReplica self;
    private final List<Verified<? extends ReplicaMessage>> said = new ArrayList<>();

    /** For each replica, how many of these messages {@link #tellNews} has sent it. */
    private final Map<Integer, Integer> told = new TreeMap<>();

    MinLiar(Scenario scenario, int replica) {
        this.scenario = scenario;
        this.self = scenario.played(replica);
    }

    /** Certifies something; nobody hears it yet. */
    <M extends ReplicaMessage> Verified<M> say(M message) {
        Verified<M> sealed = self.seal(message);
        said.add(sealed);
        return sealed;
    }

    Verified<MinPrepare> propose(long view, long at, Batch batch) {
        return say(new MinPrepare(
                self.id(), new View(view), new SequenceNumber(at), batch.digest(), 0, Optional.of(batch)));
    }

    void vote(Verified<MinPrepare> proposal) {
        say(new MinCommit(self.id(), proposal.message().header(), proposal.ui()));
    }

    void leaveFor(long view) {
        say(new MinViewChange(self.id(), new View(view)));
    }

    /** These hear all that it has said so far. */
    void tell(int... to) {
        said.forEach(message -> self.send(message, to));
    }

    /** These hear what it has said since their last news, at 20,000 messages a second. */
    void tellNews(int... to) {
        for (int replica : to) {
            int from = told.getOrDefault(replica, 0);
            for (int sent = 1; from + sent <= said.size(); sent++) {
                self.send(said.get(from + sent - 1), replica);
                if (sent % 100 == 0) {
                    scenario.runFor(Duration.ofMillis(5));
                }
            }
            told.put(replica, said.size());
        }
    }

    /** The CHECKPOINTs that it has got for a position, in the order of their senders. */
    List<Verified<Checkpoint>> checkpointsAt(long at) {
        return self.received(Checkpoint.class).stream()
                .filter(vote -> vote.message().sequenceNumber().value() == at)
                .distinct()
                .sorted(Comparator.comparing(vote -> vote.message().replica()))
                .toList();
    }

    /** Certifies messages that only take up counters: proposals of view 0 at position 0, which is always settled. */
    void pad(int messages) {
        for (int i = 0; i < messages; i++) {
            propose(0, 0, Batches.nullBatch());
        }
    }

    void wish(int replica, long view) {
        self.send(self.seal(new ReqViewChange(self.id(), new View(view))), replica);
    }

    /** Has a replica leave for a view, as soon as that wants to, too. */
    void lure(int replica, long view) {
        wish(replica, view);
        BooleanSupplier hasLeft = () -> scenario.status(replica).view().number() >= view;
        scenario.runUntil(
                () -> hasLeft.getAsBoolean()
                        || self.received(ReqViewChange.class).stream()
                                .map(Verified::message)
                                .anyMatch(its -> its.replica().value() == replica
                                        && its.view().number() >= view),
                LATER);
        wish(replica, view); // The first one may have expired during a grace period.
        scenario.runUntil(hasLeft, LATER);
    }

    /** Accepts what a replica has found of the beginning of a view, and waits until that has entered it. */
    void accept(int replica, long view) {
        scenario.runUntil(() -> accepted(replica, view).isPresent(), LATER);
        second(accepted(replica, view).orElseThrow().message());
    }

    /** Answers an ACCEPT with the same one, to its sender alone. */
    void second(MinAccept accept) {
        self.send(same(accept), accept.replica().value());
    }

    private Verified<MinAccept> same(MinAccept other) {
        return self.seal(new MinAccept(self.id(), other.view(), other.beginning()));
    }

    Optional<Verified<MinAccept>> accepted(int replica, long view) {
        return self.received(MinAccept.class).stream()
                .filter(accept -> accept.message().replica().value() == replica
                        && accept.message().view().number() == view)
                .findFirst();
    }

    /** Shows somebody that a view began with nothing, as a replica and this one have accepted. */
    void showThatItBeganEmpty(long view, int accepting, int to) {
        Verified<MinAccept> other = accepted(accepting, view).orElseThrow();
        List<Signed<MinAccept>> both = Stream.of(other, same(other.message()))
                .sorted(Comparator.comparing(accept -> accept.message().replica()))
                .map(Verified::signed)
                .toList();
        long newView = self.received(MinNewView.class).stream()
                .filter(begun -> begun.message().view().number() == view)
                .findFirst()
                .orElseThrow()
                .ui()
                .place();
        Beginning empty = new Beginning(new View(view), SequenceNumber.ZERO, List.of(), newView);
        self.send(self.seal(new MinBegin(self.id(), empty, both)), to);
    }

    /** For ten seconds accepts, votes for and vouches for whatever a replica says, and tells that one alone. */
    void help(int replica) {
        Set<Message> answered = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            for (Verified<ReplicaMessage> heard : self.received(ReplicaMessage.class)) {
                ReplicaMessage message = heard.message();
                if (message.replica().value() == replica && answered.add(message)) {
                    answer(heard).ifPresent(answer -> self.send(answer, replica));
                }
            }
            scenario.runFor(Duration.ofMillis(100));
        }
    }

    private Optional<Verified<? extends ReplicaMessage>> answer(Verified<ReplicaMessage> heard) {
        return switch (heard.message()) {
            case MinAccept accept -> Optional.of(same(accept));
            case MinPrepare prepare -> Optional.of(say(new MinCommit(self.id(), prepare.header(), heard.ui())));
            case Checkpoint c ->
                Optional.of(self.seal(new Checkpoint(self.id(), c.sequenceNumber(), c.root(), c.streams(), c.next())));
            default -> Optional.empty();
        };
    }

    /** Waits for what a replica proposes at a position of a view. */
    Verified<MinPrepare> proposalOf(int replica, long view, long at) {
        scenario.runUntil(() -> proposal(replica, view, at).isPresent(), LATER);
        return proposal(replica, view, at).orElseThrow();
    }

    private Optional<Verified<MinPrepare>> proposal(int replica, long view, long at) {
        return self.received(MinPrepare.class).stream()
                .filter(prepare -> prepare.message().replica().value() == replica
                        && prepare.message().view().number() == view
                        && prepare.message().sequenceNumber().value() == at)
                .findFirst();
    }
}
