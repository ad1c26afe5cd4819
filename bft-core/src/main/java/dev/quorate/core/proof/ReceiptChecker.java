package dev.quorate.core.proof;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.core.wire.EpochEndVote;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks a receipt. A statement is true if more than {@code f} replicas of a trusted configuration have signed it, because one of them is
 * correct. A later configuration is trusted in turn if a quorum has ended an epoch with that configuration and the same state.
 * Fewer votes are not enough, because a recovery can still give up such a change. Epochs do not matter as long as the signers keep their keys.
 */
public final class ReceiptChecker {
    private ReceiptChecker() {}

    /** Returns the receipt with only those signatures and changes that convince somebody who trusts this configuration. */
    public static ReceiptContent check(ReceiptContent receipt, ClusterConfig trusted) throws InvalidProofException {
        if (!receipt.clusterId().equals(trusted.clusterId())) {
            throw new InvalidProofException(
                    RejectionReason.FOREIGN_CLUSTER,
                    "the receipt is of another cluster than the configuration, whose id is "
                            + trusted.clusterId().toHex());
        } else if (!Statement.decode(receipt.statement()).call().equals(Digest.sha256(receipt.call()))) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_DIGEST,
                    "the receipt was altered: its call is not the one that its statement names");
        }
        Answer answer = Answer.byDigest(new Result(Result.Outcome.STATED, receipt.statement()));
        byte[] signed = Statement.signedBytes(receipt.clusterId(), receipt.epoch(), answer.digest());
        ClusterConfig config = trusted;
        List<KeyChange> followed = new ArrayList<>();
        List<ReceiptContent.Signature> valid = validSignatures(receipt, signed, config);
        for (KeyChange change : receipt.changes()) {
            // Never backwards: the keys of an earlier configuration may have been replaced because they were stolen.
            if (valid.size() <= config.f() && change.epoch() > config.epoch().number()) {
                Collection<EpochEndVote> votes = validVotes(change, config);
                Optional<ClusterConfig> next = votes.size() >= config.protocol().quorum(config.n())
                        ? KeyChange.parse(config, change.configuration())
                        : Optional.empty();
                if (next.isPresent() && next.get().epoch().number() == change.epoch()) {
                    config = next.get();
                    followed.add(change.withVotes(votes));
                    valid = validSignatures(receipt, signed, config);
                }
            }
        }
        if (valid.size() <= config.f()) {
            throw tooFew(valid.size(), receipt.epoch(), config);
        }
        return new ReceiptContent(
                receipt.clusterId(), receipt.epoch(), receipt.call(), receipt.statement(), valid, followed);
    }

    private static List<ReceiptContent.Signature> validSignatures(
            ReceiptContent receipt, byte[] signed, ClusterConfig config) {
        ReplicaKeys keys = new ReplicaKeys(config);
        Map<Integer, ReceiptContent.Signature> bySigner = new TreeMap<>();
        for (ReceiptContent.Signature signature : receipt.signatures()) {
            config.replicaNumbered(signature.replica())
                    .filter(signer -> keys.verifies(signer.id(), signed, signature.bytes()))
                    .ifPresent(signer -> bySigner.put(signer.number(), signature));
        }
        return List.copyOf(bySigner.values());
    }

    private static Collection<EpochEndVote> validVotes(KeyChange change, ClusterConfig config) {
        ReplicaKeys keys = new ReplicaKeys(config);
        Digest next = Digest.sha256(change.configuration());
        Map<Bytes, Map<Integer, EpochEndVote>> byRoot = new TreeMap<>();
        for (EpochEndVote vote : change.votes()) {
            vote.claimFor(config.clusterId(), next)
                    .filter(claim -> config.hasReplica(claim.voter())
                            && keys.verifies(
                                    new ReplicaId(claim.voter()), vote.signed().unsafeArray(), vote.signature()))
                    .ifPresent(claim -> byRoot.computeIfAbsent(claim.root(), root -> new TreeMap<>())
                            .put(claim.voter(), vote));
        }
        return byRoot.values().stream()
                .max(Comparator.comparingInt(Map::size))
                .orElse(Map.of())
                .values();
    }

    private static InvalidProofException tooFew(int valid, int epoch, ClusterConfig config) {
        String count = valid + " of its signatures match the replicas' keys of epoch "
                + config.epoch().number() + ", but " + (config.f() + 1) + " have to";
        return epoch == config.epoch().number()
                ? new InvalidProofException(
                        RejectionReason.BAD_SIGNATURE, "the receipt was altered or forged: " + count)
                : new InvalidProofException(
                        RejectionReason.WRONG_EPOCH,
                        "the receipt was altered, or signed with other keys: " + count + ". It names epoch " + epoch
                                + ": if keys have changed, check it with the cluster.yaml of that epoch");
    }
}
