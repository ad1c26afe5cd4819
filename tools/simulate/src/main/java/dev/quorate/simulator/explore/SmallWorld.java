package dev.quorate.simulator.explore;

import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.node.service.ServiceOnMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/** A cluster with at most one liar, and the rounds that it goes through. Immutable. */
public final class SmallWorld {
    private final String kind;
    private final OptionalInt liar;
    private final Members members;
    private final List<Round> rounds;
    private final int crashes;
    private final Optional<ServiceOnMap.Shape> map;

    SmallWorld(String kind, OptionalInt liar, Script script) {
        this.kind = kind;
        this.liar = liar;
        this.members = script.members();
        this.rounds = script.rounds();
        this.crashes = script.crashes();
        this.map = script.map();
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

    /** Empty if the service has no map. */
    Optional<ServiceOnMap.Shape> map() {
        return map;
    }

    @Override
    public String toString() {
        return name();
    }
}
