package dev.quorate.core.map;

import dev.quorate.core.Operation;
import dev.quorate.core.ReadResult;
import java.util.Optional;

/** Lets reads leave the service's thread: each reader has its own copy of the service. */
public interface ServiceCopies {
    /** The state outside the map, at one position. Thread-safe. */
    @FunctionalInterface
    interface Fields {
        /**
         * Answers a fast or local read with these fields and the map of the same position.
         *
         * @param reader selects the copy, and must differ between reads that run at once
         */
        ReadResult read(int reader, MapRead map, Operation operation) throws Exception;
    }

    /** What copies would share, although it may not be thread-safe. Reads stay on the service's thread unless this is empty. */
    Optional<String> sharedState();

    /** Between the service's calls. It runs none of the user's code. */
    Fields freeze();
}
