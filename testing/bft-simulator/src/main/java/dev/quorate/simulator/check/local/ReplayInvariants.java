package dev.quorate.simulator.check.local;

import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Invariant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * No replay makes a store grow: P4 of docs/internals/minbft-argument.md. A replica needs a BEGIN to enter its view, and again for each stream
 * in which a vote of that view waits. So it takes one at most {@code n+1} times, unless another such vote has come.
 */
final class ReplayInvariants extends LocalInvariant {
    /** How often it has taken the BEGIN of each view since it last got a vote of that view. */
    private final Map<View, Integer> taken = new HashMap<>();

    /** The view of the BEGIN that it is handling. */
    private Optional<View> offered = Optional.empty();

    @Override
    void began(Event.Recovered memory) {
        taken.clear();
    }

    @Override
    void handles(Event event) {
        offered = Optional.empty();
    }

    @Override
    void receives(Verified<? extends Message> message, List<Statement> statements) {
        offered = message.message() instanceof MinBegin begin
                ? Optional.of(begin.beginning().view())
                : Optional.empty();
        if (!taken.isEmpty()) {
            Ballot.of(message.message()).ifPresent(vote -> taken.remove(vote.view()));
        }
    }

    @Override
    void stores(Verified<? extends Message> record) {
        if (record.message() instanceof MinBegin begin
                && offered.equals(Optional.of(begin.beginning().view()))
                && taken.merge(begin.beginning().view(), 1, Integer::sum) > run.config.n() + 1) {
            run.breaks(
                    Invariant.BOUNDED_STORE,
                    "keeps storing the replayed BEGIN of " + begin.beginning().view());
        }
    }
}
