package dev.quorate.operator.inspect;

import dev.quorate.crypto.Digest;
import dev.quorate.objects.inspect.ChainedEntries;
import dev.quorate.objects.journal.store.Chain;
import dev.quorate.objects.journal.store.StoredEntry;
import dev.quorate.operator.cli.JsonText;
import java.time.Instant;
import java.util.Map;

/** What one line of an export says: see docs/internals/journal-format.md. */
sealed interface ExportLine {

    /** The number of its entry, or of the last one before a marker. */
    long number();

    /** Stands for expired entries, or only carries a head if {@code missed} is 0. */
    record Marker(long number, long missed) implements ExportLine {}

    /** Precedes the first receipt, so anyone could have written it. */
    record Unsigned(long number) implements ExportLine {}

    /** An entry that takes its place in the chain. Both links are {@link Chain#START} if it is from before level 6. */
    sealed interface Entry extends ExportLine {
        Instant time();

        Digest previous();

        Digest link();
    }

    /** An entry with its content. It is raw if the line has the entry's bytes, because they do not follow from its JSON with sorted members. */
    record Disclosed(StoredEntry stored, boolean isRaw) implements Entry {
        static Disclosed of(StoredEntry stored) {
            // JSON's objects have no order, so a tool may lose that of a map's entries.
            Map<String, Object> json = JsonText.sortedAsRead(ChainedEntries.show(stored, false));
            try {
                return new Disclosed(
                        stored, !ChainedEntries.rebuild(json, stored.previous()).equals(stored.bytes()));
            } catch (RuntimeException e) {
                return new Disclosed(stored, true);
            }
        }

        @Override
        public long number() {
            return stored.content().number();
        }

        @Override
        public Instant time() {
            return stored.content().time();
        }

        @Override
        public Digest previous() {
            return stored.previous();
        }

        @Override
        public Digest link() {
            return stored.link();
        }

        Withheld withheld() {
            return new Withheld(number(), time(), previous(), stored.bytes().digest());
        }
    }

    record Withheld(long number, Instant time, Digest previous, Digest digest) implements Entry {
        @Override
        public Digest link() {
            return Chain.link(previous, number, time, digest);
        }
    }
}
