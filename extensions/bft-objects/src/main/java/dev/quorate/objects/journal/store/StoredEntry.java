package dev.quorate.objects.journal.store;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.journal.JournalEntry;

/**
 * An entry with its bytes and its place in the {@link Chain}.
 *
 * @param previous the link of the entry before it
 * @param inputs the encoded {@link CallInputs}; empty for an entry from before level 6
 */
public record StoredEntry(JournalEntry content, EntryBytes bytes, Digest previous, Bytes inputs) {
    public boolean isChained() {
        return !inputs.isEmpty();
    }

    public Digest link() {
        return isChained() ? Chain.link(previous, content.number(), content.time(), bytes.digest()) : Chain.START;
    }
}
