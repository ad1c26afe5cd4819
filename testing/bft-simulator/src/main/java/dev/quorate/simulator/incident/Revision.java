package dev.quorate.simulator.incident;

import dev.quorate.core.ClientId;
import dev.quorate.core.Decision;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.SequenceNumber;
import dev.quorate.simulator.observation.Observation;
import java.util.List;
import java.util.Set;

/**
 * How a recovery or a restore has rewritten the end of the history.
 *
 * @param checkpoint the history stays as it was up to here
 * @param batches what was executed after that, without results
 * @param changes the positions that were listed as changed
 * @param unrecorded the positions that were named as having no recorded results
 */
public record Revision(
        SequenceNumber checkpoint,
        List<Observation.Executed> batches,
        Decision.Terms terms,
        NumberRanges changes,
        NumberRanges unrecorded) {
    static final Revision NONE =
            new Revision(SequenceNumber.ZERO, List.of(), Decision.Terms.NONE, NumberRanges.NONE, NumberRanges.NONE);

    /** The last position up to which every call has ended as it did before. */
    public SequenceNumber lastUnchanged() {
        return lastUnchanged(Set.of());
    }

    /** The same, if the changes at these positions are not real. */
    SequenceNumber lastUnchanged(Set<SequenceNumber> invented) {
        return batches.stream()
                .map(Observation.Executed::sequenceNumber)
                .takeWhile(at ->
                        (!changes.contains(at.value()) || invented.contains(at)) && !unrecorded.contains(at.value()))
                .reduce(checkpoint, (earlier, later) -> later);
    }

    boolean refuses(ClientId client, SequenceNumber at) {
        boolean isReplayed =
                batches.stream().anyMatch(batch -> batch.sequenceNumber().equals(at));
        return isReplayed
                && (terms.upTo().filter(at::isAfter).isPresent()
                        || terms.refusals().stream()
                                .anyMatch(calls -> calls.client().equals(client)
                                        && calls.from() <= at.value()
                                        && at.value() <= calls.to()));
    }
}
