package dev.quorate.simulator.steady;

import dev.quorate.core.Protocol;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A case of the table: a run, the control with which it is compared, and what it has to show. It gives one row for each setting. */
record Case(String name, Trial trial, Trial control, Goals goals, Predicate<Setting> appliesTo) {
    /** Goals may depend on the cluster, and on how the control was served. */
    @FunctionalInterface
    interface Goals {
        List<Goal> of(Setting setting, Measurement control);
    }

    /** This case, for a fault that only a replica with a USIG can have. */
    Case withUsigs() {
        return new Case(name, trial, control, goals, appliesTo.and(setting -> setting.protocol() == Protocol.MINBFT));
    }

    /** This case, with another goal in each protocol. */
    Case withGoals(Goal inPbft, Goal inMinBft) {
        Goals more = (setting, measured) -> Stream.concat(
                        goals.of(setting, measured).stream(),
                        Stream.of(setting.protocol() == Protocol.PBFT ? inPbft : inMinBft))
                .toList();
        return new Case(name, trial, control, more, appliesTo);
    }
}
