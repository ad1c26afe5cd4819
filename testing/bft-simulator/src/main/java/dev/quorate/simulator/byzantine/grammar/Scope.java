package dev.quorate.simulator.byzantine.grammar;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.crypto.Bytes;
import java.util.List;

/**
 * What plain messages are about.
 *
 * @param positions rising, and not empty
 * @param timeMillis the time to propose
 * @param secret what the proposed seeds derive from
 */
public record Scope(View view, List<SequenceNumber> positions, long timeMillis, Bytes secret) {
    public Scope {
        positions = List.copyOf(positions);
    }

    SequenceNumber last() {
        return positions.getLast();
    }
}
