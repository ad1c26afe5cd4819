package dev.quorate.core.proof;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.StateProof;
import dev.quorate.core.map.MapRoot;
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

    static final Container CONTAINER = new Container("proof", StateProof.MAX_BYTES);

    /** Replicas keep half as many. */
    private static final int MAX_HANDOVERS = 64;

    public ProofContent {
        handovers = List.copyOf(handovers);
        nodes = List.copyOf(nodes);
    }

    /** Accepts only the encoding above. The parts share the memory of {@code encoded}. */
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
