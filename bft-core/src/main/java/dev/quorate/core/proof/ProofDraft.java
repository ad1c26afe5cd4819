package dev.quorate.core.proof;

import dev.quorate.core.ProofQuery;
import dev.quorate.core.StateProof;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.NodeSource;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.Optional;

/**
 * All of a proof but the nodes, which have to be read from an engine.
 *
 * @param handovers the frames of the HANDOVERs that lead to this epoch, the oldest first
 * @param stable the frame of a STABLE with the certificate of the state
 * @param top the digest of the top of that state
 */
public record ProofDraft(ProofQuery query, List<Bytes> handovers, Bytes stable, Digest top, MapRoot map) {

    public ProofDraft {
        handovers = List.copyOf(handovers);
    }

    /**
     * Reads the nodes, and returns the encoded proof. Drops the oldest handovers if there is no room for all. Returns empty if the
     * proof exceeds {@link StateProof#MAX_BYTES} without them. Throws what {@code source} throws.
     */
    public Optional<Bytes> complete(NodeSource source) {
        ProofContent proof =
                new ProofContent(query, handovers, stable, top, map, new QueryRun(query, map, source).nodes());
        while (proof.length() > StateProof.MAX_BYTES && !proof.handovers().isEmpty()) {
            proof = proof.withoutOldestHandover();
        }
        return proof.length() > StateProof.MAX_BYTES ? Optional.empty() : Optional.of(proof.encode());
    }
}
