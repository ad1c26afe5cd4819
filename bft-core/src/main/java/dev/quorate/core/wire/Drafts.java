package dev.quorate.core.wire;

import dev.quorate.core.message.MessageType.Proof;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import java.util.Optional;

/**
 * A draft is the frame of a message that lacks only its UI. A replica whose counter survives a crash stores the draft before
 * the USIG counts it, because a counter whose message nobody has would block the replica's stream for ever.
 */
public final class Drafts {
    private Drafts() {}

    /** Whether a record is a draft. */
    public static boolean isDraft(Bytes record) {
        return parse(record).isPresent();
    }

    /** The digest that the USIG certifies for a draft; empty if the record is no draft. */
    public static Optional<Digest> digestOf(Bytes record) {
        return parse(record).map(draft -> draft.signedDigest());
    }

    /** The frame that is made of a draft and its UI. */
    public static Bytes complete(Bytes draft, UniqueIdentifier ui) {
        return MessageCodec.encode(parse(draft).orElseThrow().with(Ui.encode(ui)));
    }

    private static Optional<Envelope> parse(Bytes record) {
        return Envelope.unverified(record)
                .filter(envelope -> envelope.type().proof() == Proof.UI
                        && envelope.signature().isEmpty());
    }
}
