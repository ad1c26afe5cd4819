package dev.quorate.simulator.byzantine.grammar;

import dev.quorate.simulator.kernel.Randomness;
import java.util.List;

/** Makes the decisions from which one message is assembled. */
public interface Choices {
    /** The message cannot be assembled with the choices made so far. */
    final class DeadEnd extends RuntimeException {
        private static final long serialVersionUID = 1;

        DeadEnd() {
            super(null, null, false, false);
        }
    }

    /** A number from 0 to {@code bound - 1}. The lowest is the most honest. */
    int below(int bound);

    /** Whether the message departs from a plain one in this way. */
    boolean departs(String how);

    /** One of several plain options. */
    default <T> T pick(List<T> options) {
        if (options.isEmpty()) {
            throw new DeadEnd();
        }
        return options.get(below(options.size()));
    }

    /** Draws each decision. A message gets two departures at most: more would only hide each other. */
    static Choices random(Randomness random, double chanceOfDeparture) {
        return new Choices() {
            private int departures;

            @Override
            public int below(int bound) {
                return random.below(bound);
            }

            @Override
            public boolean departs(String how) {
                boolean departs = departures < 2 && random.chance(chanceOfDeparture / (1 + 4 * departures));
                departures += departs ? 1 : 0;
                return departs;
            }
        };
    }
}
