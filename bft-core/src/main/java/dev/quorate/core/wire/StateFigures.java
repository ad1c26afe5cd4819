package dev.quorate.core.wire;

import dev.quorate.core.MapStatistics;
import dev.quorate.core.ReplicaStatus;
import java.util.List;
import java.util.Optional;

/** The field {@code state} of an INSPECTION: a replica's transfer and map, as a list of numbers. */
record StateFigures(boolean fetchingState, Optional<MapStatistics> map) {
    private static final List<Long> FETCHING_WITHOUT_MAP = List.of(1L);
    private static final int NUMBERS = 10;

    static List<Long> encode(ReplicaStatus status) {
        return status.map()
                .map(map -> List.of(
                        status.fetchingState() ? 1L : 0L,
                        map.entries(),
                        map.bytes(),
                        map.fetchedBytes(),
                        map.servedBytes(),
                        map.salvagedBytes(),
                        map.scrubbedBytes(),
                        map.scrubRounds(),
                        map.damages(),
                        map.isDamaged() ? 1L : 0L))
                .orElse(status.fetchingState() ? FETCHING_WITHOUT_MAP : List.of());
    }

    /** Throws {@link IllegalArgumentException} for a list that {@link #encode} never returns. */
    static StateFigures decode(List<Long> numbers) {
        if (numbers.isEmpty() || numbers.equals(FETCHING_WITHOUT_MAP)) {
            return new StateFigures(!numbers.isEmpty(), Optional.empty());
        }
        if (numbers.size() != NUMBERS) {
            throw new IllegalArgumentException(numbers.size() + " figures of the state");
        }
        long[] at = numbers.stream().mapToLong(MessageCodec::number).toArray();
        return new StateFigures(
                flag(at[0]),
                Optional.of(new MapStatistics(at[1], at[2], at[3], at[4], at[5], at[6], at[7], at[8], flag(at[9]))));
    }

    private static boolean flag(long number) {
        if (number > 1) {
            throw new IllegalArgumentException("flag " + number);
        }
        return number == 1;
    }
}
