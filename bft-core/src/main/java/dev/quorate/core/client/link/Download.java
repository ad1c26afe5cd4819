package dev.quorate.core.client.link;

import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.FetchAnswer;
import dev.quorate.core.message.HeldAnswer;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** A large answer that one replica has offered, and the parts that have arrived. */
final class Download {
    /** A fetch in flight, with its time and its {@linkplain Probes#mark mark}. */
    record Fetch(FetchAnswer message, long sentAt, long mark) {}

    final HeldAnswer name;
    final long offeredAt;
    final long deadline;

    /** By offset. */
    final NavigableMap<Integer, Fetch> inFlight = new TreeMap<>();

    private final NavigableMap<Integer, Bytes> parts = new TreeMap<>();
    private int receivedBytes;

    /** All bytes before this offset have been asked for. */
    int askedBytes;

    /** When its last part arrived, or the first fetch after that was sent. */
    long waitingSince;

    /** Whether the replica has given this download a slot for slow transfers. */
    boolean hasSlot;

    /** Whether the replica has made an offer for this call before. The client never waits for a repeated offer. */
    boolean isRepeat;

    Download(HeldAnswer name, long offeredAt, long deadline) {
        this.name = name;
        this.offeredAt = offeredAt;
        this.deadline = deadline;
    }

    int missingBytes() {
        return name.bytes() - receivedBytes;
    }

    boolean awaitsSlot() {
        return !hasSlot
                && !inFlight.isEmpty()
                && inFlight.lastEntry().getValue().message().millisLeft() > 0;
    }

    int unaskedBytes() {
        return name.bytes() - askedBytes;
    }

    /** Keeps a part, and returns its fetch. Empty if this part was not asked for. */
    Optional<Fetch> add(AnswerPart part) {
        Fetch fetch = inFlight.get(part.offset());
        if (fetch == null || fetch.message().length() != part.content().length()) {
            return Optional.empty();
        }
        inFlight.remove(part.offset());
        parts.put(part.offset(), part.content());
        receivedBytes += part.content().length();
        return Optional.of(fetch);
    }

    /** The whole frame. It is validated like any other, so the digest in its name need not be checked. */
    Bytes frame() {
        ByteBuffer frame = ByteBuffer.allocate(name.bytes());
        parts.values().forEach(part -> frame.put(part.unsafeBuffer()));
        return Bytes.wrap(frame.array());
    }
}
