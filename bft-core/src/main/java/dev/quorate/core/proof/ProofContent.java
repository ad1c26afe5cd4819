package dev.quorate.core.proof;

import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.StateProof;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.wire.Envelope;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The parts of a proof, unverified, and their encoding as {@link Fields} in a {@link Container}. Sizes in bytes are in parentheses.
 *
 * <pre>
 * query        from (field), to (field; empty for the end of the map), limit (4)
 * handovers    list of frames, the oldest first
 * stable       field with the frame of a STABLE
 * state        digest of the top (32), {@link MapRoot}
 * nodes        list, in the order in which the query visits them
 * </pre>
 */
public record ProofContent(
        ProofQuery query, List<Bytes> handovers, Bytes stable, Digest top, MapRoot map, List<Bytes> nodes) {

    private static final Container CONTAINER = new Container("proof", StateProof.MAX_BYTES);

    /** Replicas keep half as many. */
    private static final int MAX_HANDOVERS = 64;

    public ProofContent {
        handovers = List.copyOf(handovers);
        nodes = List.copyOf(nodes);
    }

    /** The code of the oldest epoch from which the handovers lead on. A correct replica leaves no gap between them. */
    public long oldestEpoch() {
        long oldest = epochOf(stable);
        for (int i = handovers.size() - 1; i >= 0; i--) {
            long ended = epochOf(handovers.get(i));
            // A renewal stands for all earlier ones of its configuration.
            oldest = Epoch.haveSameNumber(ended, oldest) ? Epoch.numberOf(ended) : ended;
        }
        return oldest;
    }

    private static long epochOf(Bytes frame) {
        return Envelope.unverified(frame).map(Envelope::membershipEpoch).orElse((long) Integer.MAX_VALUE);
    }

    /** This proof without its oldest handover. */
    ProofContent withoutOldestHandover() {
        return new ProofContent(query, handovers.subList(1, handovers.size()), stable, top, map, nodes);
    }

    // --- writing

    /** The length of the encoding. */
    int length() {
        int fields = lengthOf(bounds()) + lengthOf(handovers) + lengthOf(List.of(stable)) + lengthOf(nodes);
        return CONTAINER.length(fields + 3 * Integer.BYTES + MapRoot.BYTES + Digest.LENGTH);
    }

    private List<Bytes> bounds() {
        return List.of(query.from(), query.to().orElse(Bytes.EMPTY));
    }

    private static int lengthOf(List<Bytes> fields) {
        return fields.stream().mapToInt(field -> Integer.BYTES + field.length()).sum();
    }

    public Bytes encode() {
        return CONTAINER.write(length(), out -> {
            put(out, bounds());
            out.putInt(query.limit());
            put(out.putInt(handovers.size()), handovers);
            put(out, List.of(stable));
            out.put(top.toArray()).put(map.encode().unsafeBuffer());
            put(out.putInt(nodes.size()), nodes);
        });
    }

    private static void put(ByteBuffer out, List<Bytes> fields) {
        fields.forEach(field -> Fields.put(out, field));
    }

    // --- reading

    /** Accepts only what {@link #encode} writes. The parts share the memory of {@code encoded}. */
    public static ProofContent decode(Bytes encoded) throws InvalidProofException {
        return CONTAINER.read(encoded, ProofContent::read);
    }

    private static ProofContent read(ByteBuffer in) {
        ProofQuery query = new ProofQuery(
                Fields.field(in), Optional.of(Fields.field(in)).filter(to -> !to.isEmpty()), in.getInt());
        List<Bytes> handovers = Fields.list(in, MAX_HANDOVERS, "handovers", Fields::field);
        Bytes stable = Fields.field(in);
        Digest top = Digest.of(Fields.slice(in, Digest.LENGTH).toArray());
        MapRoot map = MapRoot.read(in);
        List<Bytes> nodes = Fields.list(in, QueryRun.MAX_NODES, "nodes", Fields::field);
        if (in.hasRemaining()) {
            throw new IllegalArgumentException("bytes follow its last node");
        }
        return new ProofContent(query, handovers, stable, top, map, nodes);
    }
}
