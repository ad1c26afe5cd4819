package dev.quorate.core.proof;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks a receipt. A statement is true if more than {@code f} replicas of a trusted configuration have signed it, because one of them is
 * correct. A later configuration is trusted in turn if its {@linkplain KeyChange#verify change is proven}.
 */
public final class ReceiptChecker {
    private ReceiptChecker() {}

    /** The necessary parts of a receipt, and the keys that have signed it. */
    public record Checked(ReceiptContent needed, List<PublicKey> keys) {}

    /** Returns the receipt with only those signatures and changes that convince somebody who trusts the signers of this epoch. */
    public static Checked check(ReceiptContent receipt, ClusterConfig cluster, long epoch, Signers trusted)
            throws InvalidProofException {
        if (!receipt.clusterId().equals(cluster.clusterId())) {
            throw new InvalidProofException(
                    RejectionReason.FOREIGN_CLUSTER,
                    "the receipt is of another cluster than the configuration, whose id is "
                            + cluster.clusterId().toHex());
        } else if (!Statement.decode(receipt.statement()).call().equals(Digest.sha256(receipt.call()))) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_DIGEST,
                    "the receipt was altered: its call is not the one that its statement names");
        }
        Answer answer = Answer.byDigest(new Result(Result.Outcome.STATED, receipt.statement()));
        byte[] signed = Statement.signedBytes(receipt.clusterId(), receipt.epoch(), answer.digest());
        long reached = epoch;
        Signers signers = trusted;
        List<KeyChange> followed = new ArrayList<>();
        List<ReceiptContent.Signature> valid = validSignatures(receipt, signed, signers);
        for (KeyChange change : receipt.changes()) {
            // Never backwards: the keys of an earlier configuration may have been replaced because they were stolen.
            if (valid.size() <= signers.f() && change.epoch() > reached && change.epoch() <= receipt.epoch()) {
                Optional<KeyChange.Proven> next = change.verify(cluster, signers);
                if (next.isPresent()) {
                    reached = change.epoch();
                    signers = next.get().signers();
                    followed.add(next.get().change());
                    valid = validSignatures(receipt, signed, signers);
                }
            }
        }
        if (valid.size() <= signers.f()) {
            throw tooFew(valid.size(), signers.f() + 1, receipt.epoch(), reached);
        }
        List<PublicKey> keys = valid.stream()
                .map(ReceiptContent.Signature::replica)
                .map(signers::numbered)
                .map(signer -> signer.orElseThrow().key())
                .toList();
        return new Checked(
                new ReceiptContent(
                        receipt.clusterId(), receipt.epoch(), receipt.call(), receipt.statement(), valid, followed),
                keys);
    }

    private static List<ReceiptContent.Signature> validSignatures(
            ReceiptContent receipt, byte[] signed, Signers signers) {
        Map<Integer, ReceiptContent.Signature> bySigner = new TreeMap<>();
        for (ReceiptContent.Signature signature : receipt.signatures()) {
            signers.numbered(signature.replica())
                    .filter(signer -> signer.hasSigned(signed, signature.bytes()))
                    .ifPresent(signer -> bySigner.put(signer.number(), signature));
        }
        return List.copyOf(bySigner.values());
    }

    private static InvalidProofException tooFew(int valid, int needed, int epoch, long reached) {
        String count = valid + " of its signatures match the replicas' keys of epoch " + reached + ", but " + needed
                + " have to";
        return epoch == reached
                ? new InvalidProofException(
                        RejectionReason.BAD_SIGNATURE, "the receipt was altered or forged: " + count)
                : new InvalidProofException(
                        RejectionReason.WRONG_EPOCH,
                        "the receipt was altered, or signed with other keys: " + count + ". It names epoch " + epoch
                                + (epoch > reached
                                        ? ": check it with the current cluster.yaml, or with the history"
                                        : ": ask for a new receipt or export, or confirm a journalled call with 'check-receipt --journal EXPORT'. The cluster.yaml of that epoch may accept it")
                                + ". An outdated cluster.yaml also accepts forgeries by retired keys");
    }
}
