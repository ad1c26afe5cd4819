package dev.quorate.simulator.explore;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * All that has been sent before a round.
 *
 * @param sent by each party. For the liar these are the messages with a UI: it can make all others again
 * @param newest the configuration of the newest epoch that a party has entered
 */
record Scene(List<List<Sent>> sent, ClusterConfig newest) {
    static ClusterConfig newer(ClusterConfig one, ClusterConfig other) {
        return Epoch.isBefore(one.epoch().code(), other.epoch().code()) ? other : one;
    }

    /** The different messages of a type, by the round in which they were sent. */
    List<Verified<? extends Message>> messages(MessageType type) {
        return sent.stream()
                .flatMap(List::stream)
                .filter(one -> one.letter().type() == type)
                .sorted(Comparator.comparingInt(Sent::round))
                .<Verified<? extends Message>>map(one -> one.letter().verified())
                .distinct()
                .toList();
    }

    /** This scene after the liar has added a message to its stream, just before a round. */
    Scene with(int liar, Letter lie, Round round) {
        List<Sent> stream = new ArrayList<>(sent.get(liar));
        stream.add(new Sent(lie, Sent.TO_ALL, round.index - 1));
        List<List<Sent>> all = new ArrayList<>(sent);
        all.set(liar, stream);
        return new Scene(all, newest);
    }

    /** What is due for a party, sender by sender. The liar comes last: its stream, and then {@code lie}. */
    List<List<Letter>> inbox(Round round, int party, int liar, Optional<Letter> lie) {
        List<List<Letter>> inbox = new ArrayList<>();
        for (int sender = 0; sender < sent.size(); sender++) {
            if (sender != liar) {
                inbox.add(round.due(sender, sent.get(sender), party));
            }
        }
        if (liar >= 0) {
            List<Letter> lies = round.due(liar, sent.get(liar), party);
            lie.ifPresent(lies::add);
            inbox.add(lies);
        }
        inbox.removeIf(List::isEmpty);
        return inbox;
    }
}
