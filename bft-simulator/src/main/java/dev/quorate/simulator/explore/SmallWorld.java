package dev.quorate.simulator.explore;

import dev.quorate.simulator.node.Members;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;

/** A cluster with at most one liar, and the rounds that it goes through. Immutable. */
public final class SmallWorld {
    private final String kind;
    private final OptionalInt liar;
    private final Members members;
    private final List<Round> rounds;
    private final int crashes;

    SmallWorld(String kind, OptionalInt liar, Script script) {
        this.kind = kind;
        this.liar = liar;
        this.members = script.members();
        this.rounds = script.rounds();
        this.crashes = script.crashes();
    }

    /** Such as {@code pbft/two-views/liar-0}. */
    public String name() {
        return family() + "/" + (liar.isPresent() ? "liar-" + liar.getAsInt() : "no-liar");
    }

    /** The name without the liar. */
    public String family() {
        return members.config().protocol().name().toLowerCase(Locale.ROOT) + "/" + kind;
    }

    OptionalInt liar() {
        return liar;
    }

    Members members() {
        return members;
    }

    List<Round> rounds() {
        return rounds;
    }

    /** How many crashes a history may have. */
    int crashes() {
        return crashes;
    }

    @Override
    public String toString() {
        return name();
    }
}
