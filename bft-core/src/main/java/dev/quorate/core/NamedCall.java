package dev.quorate.core;

/**
 * A call of the service, for people.
 *
 * @param position that of its batch; for a fast read, the last one that was executed
 * @param method what {@link ReplicatedService#methodOf} has said, or empty. It is cut to {@value #LONGEST_METHOD} characters, and all
 *     but printable ASCII becomes a question mark
 */
public record NamedCall(SequenceNumber position, ClientId client, String method, boolean isFastRead) {
    public static final int LONGEST_METHOD = 200;

    public NamedCall {
        method = printable(method);
    }

    /** The text may be a client's, or a faulty replica's. */
    static String printable(String text) {
        return text.substring(0, Math.min(text.length(), LONGEST_METHOD)).replaceAll("[^ -~]", "?");
    }

    @Override
    public String toString() {
        return (isFastRead ? "a fast read" : "a call") + (method.isEmpty() ? "" : " of " + method) + " by " + client
                + (isFastRead ? " after" : " at") + " position " + position.value();
    }
}
