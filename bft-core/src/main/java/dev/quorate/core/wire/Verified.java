package dev.quorate.core.wire;

import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Signed;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UniqueIdentifier;

/**
 * A message that has passed every check possible on a single message: well-formed, from a member, its signature and all
 * nested ones verified, its digests matching their content. Only a {@link MessageValidator} makes one from received
 * bytes, and only a {@link Sealer} makes one from what this replica or client itself sends. Immutable.
 *
 * @param <M> the type of message
 */
public final class Verified<M extends Message> {
    private final M message;
    private final Envelope envelope;
    private final Bytes frame;
    private final boolean isForwarded;

    /** Decoded when it is needed first. Threads that race store equal, immutable values. */
    private UniqueIdentifier ui;

    Verified(M message, Envelope envelope, Bytes frame) {
        this(message, envelope, frame, false);
    }

    private Verified(M message, Envelope envelope, Bytes frame, boolean isForwarded) {
        this.isForwarded = isForwarded;
        this.message = message;
        this.envelope = envelope;
        this.frame = frame;
    }

    public M message() {
        return message;
    }

    /**
     * This message, known to be of a type.
     *
     * @throws ClassCastException if the message is of another one
     */
    @SuppressWarnings("unchecked") // The message's type is checked, and nothing else depends on M.
    public <T extends Message> Verified<T> as(Class<T> type) {
        if (!type.isInstance(message)) {
            throw new ClassCastException("no " + type.getSimpleName() + ": " + message.type());
        }
        return (Verified<T>) this;
    }

    /** This message, passed on by a replica that is not its sender. */
    Verified<M> forwarded() {
        return new Verified<>(message, envelope, frame, true);
    }

    /** Whether this came over the channel of a replica that is not its sender. It may then be a replay. */
    public boolean isForwarded() {
        return isForwarded;
    }

    public Envelope envelope() {
        return envelope;
    }

    /**
     * The message with its signature, for others to quote. For a proposal, only the header, which is what was signed:
     * quotes are kept for longer than batches.
     */
    @SuppressWarnings("unchecked") // A header is of the same type.
    public Signed<M> signed() {
        M quoted = message;
        if (message instanceof PrePrepare proposal) {
            quoted = (M) proposal.header();
        } else if (message instanceof MinPrepare proposal) {
            quoted = (M) proposal.header();
        }
        return new Signed<>(quoted, envelope.signature());
    }

    /** The UI of a message that carries one. */
    public UniqueIdentifier ui() {
        UniqueIdentifier decoded = ui;
        if (decoded == null) {
            decoded = decodeUi();
            ui = decoded;
        }
        return decoded;
    }

    private UniqueIdentifier decodeUi() {
        try {
            return Ui.decode(envelope.signature());
        } catch (RejectedException e) {
            throw new IllegalStateException("verified, but without a UI: " + message, e);
        }
    }

    /** The whole envelope as bytes, to pass on as it is. */
    public Bytes frame() {
        return frame;
    }

    /** Two are equal if they are the same bytes. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Verified<?> that && frame.equals(that.frame);
    }

    @Override
    public int hashCode() {
        return frame.hashCode();
    }

    @Override
    public String toString() {
        return message.toString();
    }
}
