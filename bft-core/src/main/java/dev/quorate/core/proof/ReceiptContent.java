package dev.quorate.core.proof;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.message.Statement;
import dev.quorate.crypto.Bytes;
import java.util.List;

/**
 * The parts of a receipt, unverified, and their encoding as {@link Fields} in a {@link Container}: see docs/internals/call-format.md.
 *
 * @param epoch the number of the configuration under which the replicas have signed
 * @param call the operation as the client has sent it
 * @param statement an encoded {@link dev.quorate.core.message.Statement}
 */
public record ReceiptContent(
        Bytes clusterId, int epoch, Bytes call, Bytes statement, List<Signature> signatures, List<KeyChange> changes) {
    /** The largest operation, the largest result, and the largest offer of changes from each replica. */
    public static final int MAX_BYTES = 180 << 20;

    private static final Container CONTAINER = new Container("receipt", MAX_BYTES);

    /** One replica's signature. {@code replica} is the signer's number, which unlike its id is the same in every configuration */
    public record Signature(int replica, Bytes bytes) {}

    public ReceiptContent withoutChanges() {
        return new ReceiptContent(clusterId, epoch, call, statement, signatures, List.of());
    }

    public Bytes encode() {
        int length = clusterId.length()
                + 4 * Integer.BYTES
                + call.length()
                + statement.length()
                + KeyChange.lengthOf(changes)
                + signatures.stream()
                        .mapToInt(signature -> 2 * Integer.BYTES + signature.bytes.length())
                        .sum();
        return CONTAINER.write(CONTAINER.length(length), out -> {
            out.put(clusterId.unsafeBuffer()).putInt(epoch);
            Fields.put(Fields.put(out, call), statement).putInt(signatures.size());
            signatures.forEach(signature -> Fields.put(out.putInt(signature.replica), signature.bytes));
            KeyChange.put(out, changes);
        });
    }

    /** Accepts only what {@link #encode} writes. The parts share the memory of {@code encoded}. */
    public static ReceiptContent decode(Bytes encoded) throws InvalidProofException {
        return CONTAINER.read(encoded, in -> {
            ReceiptContent content = new ReceiptContent(
                    Fields.slice(in, ClusterConfig.CLUSTER_ID_BYTES),
                    in.getInt(),
                    Fields.field(in),
                    Fields.field(in),
                    Fields.list(
                            in,
                            ClusterConfig.MAX_REPLICAS,
                            "signatures",
                            each -> new Signature(each.getInt(), Fields.field(each))),
                    KeyChange.read(in, ClusterConfig.MAX_REPLICAS));
            if (in.hasRemaining()) {
                throw new IllegalArgumentException("bytes follow its last part");
            }
            var _ = content.outcome();
            return content;
        });
    }

    /** How the call has supposedly ended. */
    public CallKey.Outcome outcome() {
        Statement stated = Statement.decode(statement);
        CallKey.Outcome.Kind kind = switch (stated.result().outcome()) {
            case OK -> CallKey.Outcome.Kind.RETURNED;
            case REFUSED -> CallKey.Outcome.Kind.REFUSED;
            case SERVICE_FAILED -> CallKey.Outcome.Kind.FAILED;
            case RESULT_TOO_LARGE -> CallKey.Outcome.Kind.TOO_LARGE;
            case SESSION_EVICTED, NUMBER_TOO_OLD, STATED, EXPIRED ->
                throw new IllegalArgumentException("no call has its outcome");
        };
        return new CallKey.Outcome(
                "", stated.origin().time(), kind, stated.result().value());
    }
}
