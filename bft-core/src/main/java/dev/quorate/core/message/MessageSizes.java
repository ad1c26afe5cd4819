package dev.quorate.core.message;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.SignatureScheme;

/**
 * The maximum payload sizes, in bytes, of the messages whose size depends on the cluster's configuration. The validator, the
 * frame limit and the store all derive their limits from these sizes, so any message from a correct replica passes all three.
 *
 * @param quorum the size of a certificate: replicas refuse a larger one
 * @param signatureBytes the length of a signature
 * @param votesPerSignature how many PRE-PREPAREs or PREPAREs may share one: a power of two
 */
public record MessageSizes(
        int n, int quorum, int signatureBytes, Limits limits, boolean hasStreams, int votesPerSignature) {
    /** The maximum size of the answer to a watch, or of a replica's key changes. For internal use only. */
    public static final int MAX_QUERY_ANSWER_BYTES = 2 << 20;

    /**
     * The longest record of a replica's store, in bytes: enough for a NEW-VIEW of a hundred replicas, and for an operation of
     * the largest size. A configuration under which records might be longer is refused.
     */
    public static final int MAX_RECORD_BYTES = 144 << 20;
    /** What an envelope takes around a payload. */
    public static final int ENVELOPE_BYTES = 1024;
    /** A digest as an element of a list. */
    private static final int DIGEST_BYTES = 34;
    /** A few numbers and a digest, as part of another message. */
    private static final int VOTE_BYTES = 80;
    /** Who signed, and the fields around that and around the signature. */
    private static final int SIGNER_BYTES = 16;
    /** A UI, whose certificate may come from any hardware, and a few numbers. */
    private static final int UI_BYTES = 1200;
    /** Enough for a NEW-VIEW of a hundred replicas. */
    private static final int PAST_BYTES = 8 << 10;
    /** A manifest of 65 536 chunks. */
    private static final int STATE_PART_BYTES = 2 << 20;
    /** Enough for every sum of sizes to stay an array's length. */
    private static final int MOST = Integer.MAX_VALUE / 2;

    /** Creates the sizes of a cluster in which each vote has its own signature. */
    public MessageSizes(int n, int quorum, int signatureBytes, Limits limits, boolean hasStreams) {
        this(n, quorum, signatureBytes, limits, hasStreams, 1);
    }

    public static MessageSizes of(Protocol protocol, SignatureScheme scheme, int n, Limits limits) {
        int chosen = protocol == Protocol.PBFT ? limits.get(Limit.VOTES_PER_SIGNATURE) : 0;
        return new MessageSizes(
                n,
                protocol.quorum(n),
                scheme.signatureLength(),
                limits,
                protocol == Protocol.MINBFT,
                Integer.highestOneBit(Math.max(1, chosen)));
    }

    /** Unless {@code votesPerSignature} is set, chooses the highest value that does not enlarge the largest message, and thus no queue. */
    public MessageSizes withSharedVotes() {
        if (hasStreams || limits.get(Limit.VOTES_PER_SIGNATURE) > 0) {
            return this;
        }
        for (int votes = Limit.VOTES_PER_SIGNATURE.max(); votes > 1; votes /= 2) {
            MessageSizes longer = new MessageSizes(n, quorum, signatureBytes, limits, hasStreams, votes);
            if (longer.largest() == largest() && longer.newView() + ENVELOPE_BYTES <= MAX_RECORD_BYTES) {
                return longer;
            }
        }
        return this;
    }

    /** Returns the maximum length of a vote's signature. A shared one includes the vote's place and path in a hash tree. */
    public int voteSignatureBytes() {
        return signatureBytes
                + (votesPerSignature == 1 ? 0 : 1 + Integer.numberOfTrailingZeros(votesPerSignature) * Digest.LENGTH);
    }

    /** Returns the maximum size of a CHECKPOINT, which in MinBFT includes a position in each replica's stream. */
    public int checkpoint() {
        return VOTE_BYTES + (hasStreams ? n * UI_BYTES : 0);
    }

    /** Returns the maximum size of a stable checkpoint's proof: the signed CHECKPOINTs of a quorum, or in MinBFT possibly more. */
    public int stable() {
        return (hasStreams ? n : quorum) * (checkpoint() + signature());
    }

    /** Returns the maximum size of a handover: the proof of an epoch's last checkpoint, and the next configuration. */
    public int handover() {
        int usigs = hasStreams ? n * (Rejoin.MAX_USIG_BYTES + SIGNER_BYTES) : 0;
        return quorum * (VOTE_BYTES + signature()) + Math.max(SignedChange.MAX_CONFIGURATION_BYTES, usigs);
    }

    /**
     * Returns the maximum size of a VIEW-CHANGE: the proof of a stable checkpoint, and a prepared certificate for each position
     * of the window.
     */
    public int viewChange() {
        return bounded(stable() + window() * (VOTE_BYTES + (long) quorum * voteSignature()));
    }

    /**
     * Returns the maximum size of a NEW-VIEW: the VIEW-CHANGEs of a quorum, and the header of a proposal for each position of the
     * window.
     */
    public int newView() {
        long proposal = (long) DIGEST_BYTES + voteSignature();
        return bounded(quorum * ((long) viewChange() + signature()) + window() * proposal);
    }

    /**
     * Returns the maximum size of a list of committed digests, which covers two windows or {@link Limits#catchUpPositions},
     * whichever is more.
     */
    public int committed() {
        return bounded(Math.max(2 * window(), limits.catchUpPositions()) * DIGEST_BYTES);
    }

    /** Returns the maximum size of one part of a state transfer. */
    public int statePart() {
        return STATE_PART_BYTES;
    }

    /** Returns the maximum size of a batch, which holds requests or, in MinBFT, possibly a stable checkpoint's proof. */
    public int batch() {
        int requests = limits.maxProposalBytes();
        return hasStreams ? Math.max(requests, stable() + ENVELOPE_BYTES) : requests;
    }

    /** Returns the maximum size of a message that quotes one UI. */
    public int quotedUi() {
        return UI_BYTES;
    }

    /** Returns the maximum size of the starting point of a MinBFT view, with the signatures that vouch for it. */
    public int beginning() {
        return bounded(numbers() + window() * DIGEST_BYTES + (long) quorum * signature());
    }

    /** Returns the maximum size of a message certified in an earlier epoch, which may have had more replicas. */
    public int past() {
        return PAST_BYTES;
    }

    /** Returns the maximum size of a list with one number per replica, or of a message identifier. */
    public int numbers() {
        return n * 2 * SIGNER_BYTES;
    }

    /** The largest whole message, in its envelope. */
    public int largest() {
        int certificates = Math.max(stable(), hasStreams ? 0 : newView());
        int payload = Math.max(
                Math.max(certificates, batch()), Math.max(committed(), Math.max(statePart(), MAX_QUERY_ANSWER_BYTES)));
        return Math.max(limits.maxBatchMessageBytes(), payload + ENVELOPE_BYTES);
    }

    private int signature() {
        return signatureBytes + SIGNER_BYTES;
    }

    private int voteSignature() {
        return voteSignatureBytes() + SIGNER_BYTES;
    }

    private long window() {
        return limits.get(Limit.WINDOW);
    }

    private static int bounded(long bytes) {
        return (int) Math.min(MOST, bytes);
    }
}
