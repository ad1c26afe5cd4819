package dev.quorate.core.message;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.Optional;

/**
 * The unit of ordering, which occupies one sequence number. An empty batch is a <em>null batch</em>. A
 * <em>pulse</em> has proposed values and no requests: it lets timers fire.
 *
 * @param ofReplica a replica's verified message, of a type that the protocol orders. If it is present, the batch has no
 *     requests and no proposed values
 * @param requests in the order in which they execute
 * @param values the primary's time, seed and prediction; {@link ProposedValues#NONE} in a null batch
 * @param encoded the exact bytes that went over the wire, each request with its signature
 * @param digest of {@code encoded}
 * @param authentic whether this replica has verified that the clients made the requests, and the batch holds nothing
 *     that the protocol does not order. Otherwise the replica does not vote for the batch, but executes it if a quorum
 *     did
 */
public record Batch(
        Optional<ReplicaMessage> ofReplica,
        List<Request> requests,
        ProposedValues values,
        Bytes encoded,
        Digest digest,
        boolean authentic) {
    /** No other batch has this encoding: protobuf has no field 0. */
    private static final Bytes MARKER_BYTES = Bytes.wrap(new byte[1]);

    /**
     * The batch with which a primary reaches the next checkpoint. The positions between it and that checkpoint are
     * <em>void</em>: replicas execute null batches there, whatever is ordered.
     */
    public static final Batch MARKER =
            new Batch(Optional.empty(), List.of(), ProposedValues.NONE, MARKER_BYTES, Digest.sha256(MARKER_BYTES));

    /** Whether this is a pulse, or has requests. */
    public boolean hasTime() {
        return !values.equals(ProposedValues.NONE);
    }

    public boolean isMarker() {
        return equals(MARKER);
    }

    /** The REJOIN in this batch, if any. */
    public Optional<Rejoin> rejoin() {
        return ofReplica.filter(Rejoin.class::isInstance).map(Rejoin.class::cast);
    }

    public Batch {
        requests = List.copyOf(requests);
    }

    /** An authentic batch. */
    public Batch(
            Optional<ReplicaMessage> ofReplica,
            List<Request> requests,
            ProposedValues values,
            Bytes encoded,
            Digest digest) {
        this(ofReplica, requests, values, encoded, digest, true);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Batch that && digest.equals(that.digest);
    }

    @Override
    public int hashCode() {
        return digest.hashCode();
    }

    @Override
    public String toString() {
        if (isMarker()) {
            return "the marker";
        }
        return ofReplica
                .map(r -> "batch " + digest + " with a " + r)
                .orElse("batch " + digest + " of " + requests.size() + " requests");
    }

    /** Whether this is a pulse, or has calls for the service. Timers fire only in such a batch. */
    public boolean runsService() {
        return requests.isEmpty() ? hasTime() : requests.stream().anyMatch(Request::isForService);
    }
}
