package dev.quorate.core;

import dev.quorate.core.proof.ProofContent;
import dev.quorate.core.proof.ProofText;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Evidence of what a range of a {@link StateMap} held at a stable checkpoint, as releases up to 1.0 issued it. Anybody who has the cluster's configuration can
 * check it, without a key or a connection. Immutable.
 *
 * <p>A proof does not show that its entries are still current. It reveals entries near its range, too, so replicas now issue
 * only {@linkplain BftClient#readWithReceipt receipts}.
 */
public final class StateProof {

    /** The maximum length of a proof. */
    public static final int MAX_BYTES = 2 << 20;

    private final Bytes encoded;

    private StateProof(Bytes encoded) throws InvalidProofException {
        this.encoded = encoded;
        ProofContent.decode(encoded);
    }

    /**
     * Decodes the output of {@link #encode} or {@link #toText}. This detects damage but not forgery, so also call {@link #check}.
     *
     * @throws InvalidProofException if the bytes are not exactly one proof
     */
    public static StateProof decode(Bytes encoded) throws InvalidProofException {
        return new StateProof(ProofText.read(encoded, "quorate-proof\0"));
    }

    /** Reads a proof from a file, as {@link #decode} does. Refuses one above 16 MiB, or a twelfth of the heap. */
    public static StateProof read(Path file) throws IOException, InvalidProofException {
        return decode(ProofText.readFile(file, ProofText.MAX_BYTES));
    }

    /** Returns the binary form, which later releases can also read. */
    public Bytes encode() {
        return encoded;
    }

    /** Returns the proof as {@linkplain ProofText text}, to be mailed or pasted. */
    public String toText() {
        return ProofText.write(encoded);
    }

    /**
     * Verifies the proof, and returns the proven entries.
     *
     * @param cluster a trusted configuration from the proof's epoch, or from an earlier one if the proof includes the handovers
     *     since then
     * @throws InvalidProofException if the proof is invalid, or {@linkplain ClusterHistory doubtful}
     */
    public ProvenEntries check(ClusterConfig cluster) throws InvalidProofException {
        return ClusterHistory.of(cluster).check(this);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StateProof that && encoded.equals(that.encoded);
    }

    @Override
    public int hashCode() {
        return encoded.hashCode();
    }

    @Override
    public String toString() {
        return "proof of " + encoded.length() + " bytes";
    }
}
