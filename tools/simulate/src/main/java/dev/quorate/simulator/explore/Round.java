package dev.quorate.simulator.explore;

import dev.quorate.core.Epoch;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * One step of a small world: messages of some types are due, or something is done to some parties. {@link Script} makes rounds,
 * and nothing changes them afterwards.
 */
final class Round {
    /** Its place in the script. */
    final int index;

    /** A bit for each party that takes part. */
    int parties;

    /** What is done to them; empty if they get messages. */
    Optional<Input> action = Optional.empty();

    /** The messages that are due. */
    Set<MessageType> types = Set.of();

    /** Messages that were sent before this round have had their turn. */
    int since;

    /** If present, only this client's messages are due, whichever replica it sent them to. */
    OptionalInt from = OptionalInt.empty();

    /** What the liar offers. */
    List<MessageType> lies = List.of();

    /** Whether the liar sends its most honest message of the first type if nothing disturbs the round. */
    boolean playsAlong = true;

    /** How many messages with a UI the liar may add to its stream. */
    int longestLie = 1;

    /** What lies are about. */
    View view;

    /** What lies are about. Votes for other positions are not due. */
    List<SequenceNumber> positions;

    /** Whether the liar speaks in the newest epoch that a replica has entered, and not in the first. */
    boolean inNextEpoch;

    /** Whether the search leaves this round undisturbed. */
    boolean calm;

    Round(int index) {
        this.index = index;
    }

    boolean includes(int party) {
        return ((parties >> party) & 1) == 1;
    }

    /** Whether the liar's messages carry UIs, so that all replicas get the same ones. */
    boolean liesInStream() {
        return !lies.isEmpty() && lies.get(0).proof() == MessageType.Proof.UI;
    }

    /** The messages of one sender that are due for a party. */
    List<Letter> due(int sender, List<Sent> sent, int party) {
        List<Letter> due = new ArrayList<>();
        if (sender != party && from.orElse(sender) == sender) {
            for (Sent one : sent) {
                if (one.round() >= since && isDue(one.letter()) && (from.isPresent() || one.isFor(party))) {
                    due.add(one.letter());
                }
            }
        }
        return due;
    }

    private boolean isDue(Letter letter) {
        Optional<SequenceNumber> position = letter.subject().position();
        return types.contains(letter.type())
                && (!inNextEpoch || letter.verified().envelope().membershipEpoch() != Epoch.FIRST.code())
                && (position.isEmpty()
                        || letter.type().proof() == MessageType.Proof.UI
                        || positions.contains(position.get()));
    }

    @Override
    public String toString() {
        return action.map(Object::toString).orElseGet(() -> types + " in " + view);
    }
}
