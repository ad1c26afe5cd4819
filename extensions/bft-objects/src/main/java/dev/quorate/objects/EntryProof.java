package dev.quorate.objects;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateProof;
import dev.quorate.core.proof.ProofText;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.table.Layout;
import dev.quorate.objects.table.PageRead;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A proof of entries of a stored collection, which anybody who has the cluster's configuration can {@linkplain Entries#check check}.
 * It is a {@link Receipt} for a read of these entries, with the declarations of the versions that wrote their values. In a proof
 * that a release up to 1.0 has issued, a {@link StateProof} takes the receipt's place. Immutable.
 */
public final class EntryProof {
    /** The maximum size of an encoded proof. */
    public static final int MAX_BYTES = 2 * StateProof.MAX_BYTES;

    private static final String MAGIC = "QUORATE ENTRIES ";
    private static final String WITH_STATE_PROOF = MAGIC + "1\n";
    private static final String WITH_RECEIPT = MAGIC + "2\n";

    private final SortedSet<String> declarations;

    // Exactly one of these is null.
    private final Receipt receipt;
    private final StateProof proof;

    EntryProof(SortedSet<String> declarations, Receipt receipt) {
        this(declarations, receipt, null);
    }

    private EntryProof(SortedSet<String> declarations, Receipt receipt, StateProof proof) {
        this.declarations = declarations;
        this.receipt = receipt;
        this.proof = proof;
    }

    /** Encodes this proof for storage or transmission. */
    public byte[] encode() {
        return Codec.bytesOf(out -> {
            out.writeRawBytes((receipt == null ? WITH_STATE_PROOF : WITH_RECEIPT).getBytes(StandardCharsets.US_ASCII));
            out.writeByteArrayNoTag((receipt == null ? proof.encode() : receipt.encode()).unsafeArray());
            for (String declaration : declarations) {
                out.writeStringNoTag(declaration);
            }
        });
    }

    /** Returns this proof as {@linkplain ProofText text}, suitable for mailing or pasting. */
    public String toText() {
        return ProofText.write(Bytes.wrap(encode()));
    }

    /**
     * Decodes the output of {@link #encode} or {@link #toText}. The input may be hostile, and the result is untrusted until
     * checked.
     */
    public static EntryProof decode(byte[] given) throws InvalidProofException {
        byte[] bytes = ProofText.read(Bytes.wrap(given), MAGIC).unsafeArray();
        if (bytes.length > MAX_BYTES) {
            throw new InvalidProofException(
                    RejectionReason.OVERSIZE,
                    "the proof has " + bytes.length + " bytes, but at most " + MAX_BYTES + " are allowed");
        }
        try {
            CodedInputStream in = CodedInputStream.newInstance(bytes);
            String header = new String(in.readRawBytes(WITH_RECEIPT.length()), StandardCharsets.US_ASCII);
            if (!header.equals(WITH_RECEIPT) && !header.equals(WITH_STATE_PROOF)) {
                throw new IOException("another kind of file");
            }
            Bytes signed = Bytes.wrap(in.readByteArray());
            SortedSet<String> declarations = new TreeSet<>();
            while (!in.isAtEnd()) {
                declarations.add(in.readString());
            }
            EntryProof decoded = header.equals(WITH_RECEIPT)
                    ? new EntryProof(declarations, Receipt.decode(signed))
                    : new EntryProof(declarations, null, StateProof.decode(signed));
            if (!Arrays.equals(decoded.encode(), bytes)) {
                throw new IOException("written in another way");
            }
            return decoded;
        } catch (IOException e) {
            throw new InvalidProofException(
                    RejectionReason.MALFORMED,
                    "the proof is cut, changed or of another kind: copy it again, as a binary file or in its text form");
        }
    }

    /** Returns the names and types with which the values were written. They are unverified until the proof is checked. */
    public SortedSet<String> declarations() {
        return new TreeSet<>(declarations);
    }

    /**
     * Returns the receipt, which says who read the entries and when; empty for a proof of a release up to 1.0.
     *
     * @since 2.0
     */
    public Optional<Receipt> receipt() {
        return Optional.ofNullable(receipt);
    }

    /** Returns what a verified call shows of a stored collection; empty unless it has read entries. For internal use only. */
    public static Optional<ProvenEntries> entriesIn(ExecutedCall call) {
        return PageRead.provenBy(call);
    }

    /**
     * Verifies the entries, and that the declarations match them exactly. The result holds raw bytes; use {@link Entries#check}
     * for objects.
     */
    public ProvenEntries check(ClusterConfig cluster) throws InvalidProofException {
        return check(ClusterHistory.of(cluster));
    }

    /** Verifies like {@link #check(ClusterConfig)}, and applies the history's rule for old signatures. */
    public ProvenEntries check(ClusterHistory history) throws InvalidProofException {
        ProvenEntries proven = receipt == null
                ? history.check(proof)
                : entriesIn(history.checkState(receipt))
                        .orElseThrow(() -> new InvalidProofException(
                                RejectionReason.MALFORMED,
                                "the proof's receipt is not of a read of entries: check it as a receipt"));
        Set<Bytes> versions = new TreeSet<>();
        for (StateMap.Entry entry : proven.entries()) {
            if (entry.value().length() < ObjectFormat.VERSION_BYTES) {
                throw new InvalidProofException(RejectionReason.MALFORMED, "the proof is not of a stored collection");
            }
            versions.add(Layout.versionOf(entry.value()));
        }
        if (!versions.equals(
                new TreeSet<>(declarations.stream().map(Layout::versionOf).toList()))) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_DIGEST, "the proof's declarations are not those of its values");
        }
        return proven;
    }
}
