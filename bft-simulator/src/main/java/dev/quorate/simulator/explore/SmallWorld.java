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
    private final Depth quickDepth;
    private final Depth campaignDepth;

    SmallWorld(String kind, OptionalInt liar, Script script, Depth quickDepth, Depth campaignDepth) {
        this.kind = kind;
        this.liar = liar;
        this.members = script.members();
        this.rounds = script.rounds();
        this.crashes = script.crashes();
        this.quickDepth = quickDepth;
        this.campaignDepth = campaignDepth;
    }

    /** Such as {@code pbft/two-views/liar-0}. */
    public String name() {
        return family() + "/" + (liar.isPresent() ? "liar-" + liar.getAsInt() : "no-liar");
    }

    /** The name without the liar. */
    public String family() {
        return members.config().protocol().name().toLowerCase(Locale.ROOT) + "/" + kind;
    }

    /** How deep a search goes by default. */
    public Depth quickDepth() {
        return quickDepth;
    }

    /** How deep the campaign goes. */
    public Depth campaignDepth() {
        return campaignDepth;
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
