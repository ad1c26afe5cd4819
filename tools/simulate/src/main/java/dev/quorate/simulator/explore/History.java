package dev.quorate.simulator.explore;

import java.util.Map;
import java.util.Optional;

/**
 * One way through a small world. Rounds that it does not name are undisturbed.
 *
 * @param moves by the index of their round
 * @param oddLie the last disturbance, if it is one
 */
record History(Map<Integer, Move> moves, Optional<OddLie> oddLie) {
    /** In this round, every party gets this lie before all else. */
    record OddLie(int round, long id) {}
}
