package dev.quorate.simulator.explore;

/**
 * A message that a party has sent.
 *
 * @param receivers a bit for each party that it was sent to
 * @param round in which it was sent
 */
record Sent(Letter letter, int receivers, int round) {
    static final int TO_ALL = -1;

    boolean isFor(int party) {
        return ((receivers >> party) & 1) == 1;
    }
}
