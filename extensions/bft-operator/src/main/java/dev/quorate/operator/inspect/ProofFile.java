package dev.quorate.operator.inspect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.StateProof;
import dev.quorate.core.proof.ProofText;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.EntryProof;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The content of a file that is offered as a proof: an {@link EntryProof}, the receipt of a read, or a
 * {@link StateProof}. Nothing is verified yet.
 */
public record ProofFile(Bytes binary) {
    private static final String OF_OBJECTS = "QUORATE ENTRIES ";
    private static final String RECEIPT = "quorate-receipt\0";
    private static final String STATE_PROOF = "quorate-proof\0";

    /** Takes a binary or a text form. Anything else is refused, with the reason why it is not a proof. */
    public static ProofFile of(Bytes given) throws InvalidProofException {
        Bytes read = isBinary(given) ? given : ProofText.read(given, STATE_PROOF);
        Bytes binary = isBinary(read) ? read : ProofText.read(read, RECEIPT, "receipt", ProofText.MAX_BYTES);
        return new ProofFile(
                isBinary(binary) ? binary : StateProof.decode(binary).encode());
    }

    /** Whether evidence is in a binary form. If so, it must not be searched for text, because its values may hold any. */
    public static boolean isBinary(Bytes given) {
        return Stream.of(OF_OBJECTS, RECEIPT, STATE_PROOF).anyMatch(magic -> begins(given, magic));
    }

    private static boolean begins(Bytes bytes, String magic) {
        return new String(bytes.unsafeArray(), 0, Math.min(bytes.length(), magic.length()), ISO_8859_1).equals(magic);
    }

    /** Whether it is an {@link EntryProof}. */
    public boolean isOfObjects() {
        return begins(binary, OF_OBJECTS);
    }

    boolean isReceipt() {
        return begins(binary, RECEIPT);
    }

    /** The receipt that it is or holds, if any. */
    public Optional<Receipt> receipt() throws InvalidProofException {
        if (isOfObjects()) {
            return EntryProof.decode(binary.unsafeArray()).receipt();
        }
        return isReceipt() ? Optional.of(Receipt.decode(binary)) : Optional.empty();
    }
}
