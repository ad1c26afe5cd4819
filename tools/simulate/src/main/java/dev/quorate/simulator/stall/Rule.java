package dev.quorate.simulator.stall;

import dev.quorate.simulator.kernel.Randomness;
import java.util.List;
import java.util.Locale;

/**
 * Says when, and to whom, the liars send one kind of message. From its trigger and delay on, a rule applies to a correct replica
 * until that replica leaves its view.
 *
 * @param delay in the recipient's view timeouts
 */
record Rule(Move move, List<Role> roles, Trigger trigger, double delay) {
    /** The last three end just before a timeout, a short tenure and a long one do. */
    private static final List<Double> DELAYS = List.of(0.05, 0.3, 0.6, 1.5, 0.9, 2.8, 19.8);

    /** What the liars send. It concerns the recipient's view, unless its name says otherwise. */
    enum Move {
        WISH_FOR_NEXT_VIEW,
        WISH_FOR_LIARS_VIEW,
        VIEW_CHANGE,
        VIEW_CHANGE_FOR_NEXT_VIEW,
        VIEW_CHANGE_FOR_LIARS_VIEW,
        NEW_VIEW,
        ACCEPT,
        VOTES,
        CHECKPOINTS,
        REJOIN,
        PROPOSALS_OF_MARKERS,
        PROPOSALS_OF_NULL_BATCHES,
        PROPOSAL_OF_REJOIN,
        PROPOSAL_OF_WORK
    }

    /** What a correct replica is in its view. The successor is the next correct replica to become the primary. */
    enum Role {
        PRIMARY,
        SUCCESSOR,
        OTHER_BACKUP,
        SUCCESSOR_OF_LIAR,
        OTHER_BACKUP_OF_LIAR
    }

    /** What may happen while the recipient is in a view. */
    enum Trigger {
        IT_ARRIVES,
        ALL_HAVE_ARRIVED,
        IT_ENTERS,
        IT_ASKS_TO_LEAVE,
        ANOTHER_HAS_LEFT
    }

    static Rule always(Move move) {
        return new Rule(move, List.of(Role.values()), Trigger.IT_ARRIVES, 0);
    }

    /** Favours rules that apply at once, because most others apply too late to matter. */
    static Rule draw(Move move, Randomness random) {
        List<Role> roles = random.some(List.of(Role.values()), 0.5);
        return new Rule(
                move,
                roles.isEmpty() || random.chance(0.2) ? List.of(Role.values()) : roles,
                random.chance(0.5) ? Trigger.IT_ARRIVES : random.pick(List.of(Trigger.values())),
                random.chance(0.6) ? 0 : random.pick(DELAYS));
    }

    Rule mutate(Randomness random) {
        Rule other = draw(move, random);
        return random.chance(0.5)
                ? new Rule(move, other.roles, trigger, delay)
                : new Rule(move, roles, other.trigger, other.delay);
    }

    @Override
    public String toString() {
        String when = delay == 0 ? "once" : delay + " timeouts after";
        return (move + " to " + roles + ", " + when + " " + trigger)
                .toLowerCase(Locale.ROOT)
                .replace('_', ' ');
    }
}
