package dev.quorate.core;

/**
 * Identifies a call in logs and reports.
 *
 * @param position the position of its batch; for a fast read, the last executed position
 * @param method the result of {@link ReplicatedService#methodOf}, or empty. It is truncated to {@value #LONGEST_METHOD}
 *     characters, and anything but printable ASCII is replaced with a question mark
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
