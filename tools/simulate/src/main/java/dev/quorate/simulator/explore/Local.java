package dev.quorate.simulator.explore;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.smr.Notice;
import java.util.List;

/**
 * A state of one party. The first inputs that led to its fingerprint stand for all others that do.
 *
 * @param before the state before the round; null at the start
 * @param inputs what it got in that round
 * @param isBroken whether it has violated an invariant by itself, or has stopped
 */
record Local(
        int party,
        Local before,
        int round,
        List<Input> inputs,
        List<Sent> sent,
        List<Notice.Committed> committed,
        ClusterConfig config,
        long print,
        boolean isBroken) {
    /** The state in which a party is now. */
    static Local of(
            Party party, int number, Local before, int round, List<Input> inputs, long print, boolean isBroken) {
        return new Local(
                number,
                before,
                round,
                List.copyOf(inputs),
                List.copyOf(party.sent()),
                List.copyOf(party.committed),
                party.config(),
                print,
                isBroken);
    }

    /** Brings a new party into this state. */
    Party replayOn(Stage stage) {
        if (before == null) {
            return stage.add(party);
        }
        Party replayed = before.replayOn(stage);
        stage.enter(round);
        inputs.forEach(replayed::apply);
        return replayed;
    }
}
