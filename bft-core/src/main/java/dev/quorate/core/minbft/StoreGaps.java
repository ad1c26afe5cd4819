package dev.quorate.core.minbft;

import dev.quorate.core.View;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.StreamPosition;
import java.util.List;
import java.util.Optional;

/**
 * Describes records that an intact store of an earlier release may lack. The default methods describe a store of this
 * release, which lacks nothing.
 */
public interface StoreGaps {
    StoreGaps NONE = new StoreGaps() {};

    /** The beginning by which to judge the votes of a view that has no BEGIN. The replica never enters a view with it. */
    default Optional<Beginning> assumedBeginning(View view) {
        return Optional.empty();
    }

    /** Whether messages after these starts were discarded. Then the streams start where the stable certificate says. */
    default boolean lacksMessagesAfter(List<StreamPosition> starts) {
        return false;
    }
}
