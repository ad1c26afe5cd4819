package dev.quorate.core.message;

import java.util.Optional;

/** The message types, each with its wire code, kind of sender and means of authentication. */
public enum MessageType {
    REQUEST(1, Sender.CLIENT, Proof.SIGNATURE),
    REPLY(2, Sender.REPLICA, Proof.CHANNEL),
    PRE_PREPARE(3, Sender.REPLICA, Proof.SIGNATURE),
    PREPARE(4, Sender.REPLICA, Proof.SIGNATURE),
    COMMIT(5, Sender.REPLICA, Proof.CHANNEL),
    CHECKPOINT(6, Sender.REPLICA, Proof.SIGNATURE),
    STATUS(7, Sender.REPLICA, Proof.CHANNEL),
    INSPECT(8, Sender.CLIENT, Proof.CHANNEL),
    INSPECTION(9, Sender.REPLICA, Proof.CHANNEL),
    REQ_VIEW_CHANGE(10, Sender.REPLICA, Proof.CHANNEL),
    VIEW_CHANGE(11, Sender.REPLICA, Proof.SIGNATURE),
    NEW_VIEW(12, Sender.REPLICA, Proof.SIGNATURE),
    COMMITTED(13, Sender.REPLICA, Proof.CHANNEL),
    FETCH_BATCH(14, Sender.REPLICA, Proof.CHANNEL),
    BATCH_BODY(15, Sender.REPLICA, Proof.CHANNEL),
    FETCH_STATE(16, Sender.REPLICA, Proof.CHANNEL),
    STATE_PART(17, Sender.REPLICA, Proof.CHANNEL),
    READ(18, Sender.CLIENT, Proof.CHANNEL),
    READ_REPLY(19, Sender.REPLICA, Proof.CHANNEL),
    STABLE(20, Sender.REPLICA, Proof.CHANNEL),
    MIN_PREPARE(21, Sender.REPLICA, Proof.UI),
    MIN_COMMIT(22, Sender.REPLICA, Proof.UI),
    MIN_VIEW_CHANGE(23, Sender.REPLICA, Proof.UI),
    MIN_NEW_VIEW(24, Sender.REPLICA, Proof.UI),
    MIN_STATUS(25, Sender.REPLICA, Proof.CHANNEL),
    FETCH_LOG(26, Sender.REPLICA, Proof.CHANNEL),
    REJOIN(27, Sender.REPLICA, Proof.SIGNATURE),
    FETCH_COMMITTED(28, Sender.REPLICA, Proof.CHANNEL),
    HANDOVER(29, Sender.REPLICA, Proof.SIGNATURE),
    MIN_ACCEPT(30, Sender.REPLICA, Proof.SIGNATURE),
    MIN_BEGIN(31, Sender.REPLICA, Proof.CHANNEL),
    MIN_PAST(32, Sender.REPLICA, Proof.UI),
    MIN_STARTS(33, Sender.REPLICA, Proof.CHANNEL),
    RESULTS(34, Sender.REPLICA, Proof.CHANNEL),
    REQ_CHECKPOINT(35, Sender.REPLICA, Proof.CHANNEL),
    FETCH_PROOF(36, Sender.CLIENT, Proof.CHANNEL),
    PROOF_REPLY(37, Sender.REPLICA, Proof.CHANNEL),
    WATCH(38, Sender.CLIENT, Proof.CHANNEL),
    WATCH_REPLY(39, Sender.REPLICA, Proof.CHANNEL),
    FETCH_BACKUP(40, Sender.CLIENT, Proof.CHANNEL),
    BACKUP_PART(41, Sender.REPLICA, Proof.CHANNEL),
    COMPLAINT(42, Sender.CLIENT, Proof.CHANNEL),
    CROSS_CHECK(43, Sender.REPLICA, Proof.CHANNEL),
    STRIPE(44, Sender.REPLICA, Proof.SIGNATURE),
    FETCH_ANSWER(45, Sender.CLIENT, Proof.CHANNEL),
    ANSWER_PART(46, Sender.REPLICA, Proof.CHANNEL);

    /** Who sends a type of message. */
    public enum Sender {
        CLIENT,
        REPLICA
    }

    /** How a message's sender is authenticated. */
    public enum Proof {
        /** The authenticated channel on which the message arrived, which proves nothing to a third party. */
        CHANNEL,
        /** A signature. */
        SIGNATURE,
        /** A unique identifier of the sender's USIG, which gives each counter to one message only. */
        UI
    }

    private static final MessageType[] ALL = values();

    private final int code;
    private final Sender sender;
    private final Proof proof;

    MessageType(int code, Sender sender, Proof proof) {
        this.code = code;
        this.sender = sender;
        this.proof = proof;
    }

    public int code() {
        return code;
    }

    public Sender sender() {
        return sender;
    }

    public Proof proof() {
        return proof;
    }

    /** Whether a third party can verify the message, so that it may be forwarded. */
    public boolean isTransferable() {
        return proof != Proof.CHANNEL;
    }

    /** Whether it answers a call of a session, and so may travel in {@linkplain AnswerPart parts}. */
    public boolean isAnswer() {
        return this == REPLY || this == READ_REPLY || this == PROOF_REPLY || this == WATCH_REPLY;
    }

    /** Whether a client may receive this type of message. */
    public boolean isForClients() {
        return isAnswer() || this == ANSWER_PART || this == BACKUP_PART || this == INSPECTION || this == HANDOVER;
    }

    /** Whether a replica may receive this type of message. */
    public boolean isForReplicas() {
        return this == HANDOVER || !isForClients();
    }

    public static Optional<MessageType> ofCode(int code) {
        return code >= 1 && code <= ALL.length ? Optional.of(ALL[code - 1]) : Optional.empty();
    }
}
