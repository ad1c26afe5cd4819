package dev.quorate.transport.channel;

import dev.quorate.core.RejectionReason;

/** A replica's response to a connection attempt. */
public enum Verdict {
    WELCOME(0, "it accepts the connection"),
    UNKNOWN_KEY(1, "it does not know this key: the key must be in the cluster configuration of every replica"),
    TOO_MANY_CONNECTIONS(2, "it has too many connections already"),
    OTHER(3, "its log says why"),
    REMOVED(
            4,
            "it says that this key has been removed from the cluster configuration. If the replica has a new "
                    + "key and still cannot connect, restart it with the current cluster.yaml"),
    /** Sent by a replica that dials only to ask whether it is still a member. */
    QUESTION(5, "it answers with a question"),
    /** The response to {@link #QUESTION} if the replica is still a member. */
    MEMBER(6, "it knows this replica as a member");

    private final int code;
    private final String meaning;

    Verdict(int code, String meaning) {
        this.code = code;
        this.meaning = meaning;
    }

    /** The verdict's encoding in a HELLO. */
    int code() {
        return code;
    }

    /** An explanation for the refused side. */
    String meaning() {
        return meaning;
    }

    /** Whether the replica does not admit the dialler's key. */
    public boolean refusesKey() {
        return this == UNKNOWN_KEY || this == REMOVED;
    }

    static Verdict of(RejectionReason reason) {
        return switch (reason) {
            case UNKNOWN_SENDER -> UNKNOWN_KEY;
            case WRONG_EPOCH -> REMOVED;
            case QUOTA_EXCEEDED -> TOO_MANY_CONNECTIONS;
            default -> OTHER;
        };
    }

    static Verdict ofCode(int code) {
        for (Verdict verdict : values()) {
            if (verdict.code == code) {
                return verdict;
            }
        }
        return OTHER;
    }
}
