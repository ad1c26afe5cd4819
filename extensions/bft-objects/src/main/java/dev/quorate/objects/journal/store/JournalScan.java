package dev.quorate.objects.journal.store;

import dev.quorate.crypto.Bytes;
import dev.quorate.objects.journal.JournalEntry;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the entries of a {@link JournalStore} in one pass over a verified map. Holds one entry, and the shared part of each method. */
public final class JournalScan {
    private final Map<Long, Bytes> sharedParts = new TreeMap<>();
    private final ByteArrayOutputStream pieces = new ByteArrayOutputStream();
    private long number;

    /** Takes the map's next key in order, and returns the entry that ended before it. The totals follow the last entry. */
    public Optional<JournalEntry> next(Bytes key, Bytes value) {
        ByteBuffer in = key.unsafeBuffer();
        if (in.get() != JournalStore.PREFIX) {
            return Optional.empty();
        }
        byte kind = in.get();
        if (kind == JournalStore.SHARED) {
            sharedParts.put(in.getLong(), value);
        }
        if (kind != JournalStore.ENTRY) {
            return finishEntry();
        }
        long current = in.getLong();
        Optional<JournalEntry> ended = current == number ? Optional.empty() : finishEntry();
        number = current;
        pieces.writeBytes(value.unsafeArray());
        return ended;
    }

    private Optional<JournalEntry> finishEntry() {
        ByteBuffer in = ByteBuffer.wrap(pieces.toByteArray());
        pieces.reset();
        return in.hasRemaining()
                ? Optional.of(new EntryBytes(sharedParts.get(in.getLong()), Bytes.read(in, in.remaining()))
                        .decode(number)
                        .content())
                : Optional.empty();
    }
}
