package dev.quorate.operator.inspect;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.objects.inspect.ChainedEntries;
import dev.quorate.objects.journal.store.StoredEntry;
import dev.quorate.operator.cli.JsonText;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Writes and parses the lines of an export that follow a {@link SignedHead}. One instance writes consecutive lines. */
final class ChainFormat {
    private static final String PREVIOUS = "previous";
    private static final String WITHHELD = "withheld";

    private final String cluster;
    private SignedHead lastHead;
    private boolean followsEntry;

    ChainFormat(String cluster) {
        this.cluster = cluster;
    }

    /** The members of the next line. It has the head if that is new, and the previous link if its predecessor does not give it. */
    Map<String, Object> next(ExportLine line, SignedHead head) {
        boolean isNewHead = !head.equals(lastHead);
        Map<String, Object> members =
                Untyped.object("cluster", cluster, ExportPage.EPOCH, head.epoch(), "number", line.number());
        if (line instanceof ExportLine.Disclosed entry) {
            members.putAll(ChainedEntries.show(entry.stored(), entry.isRaw()));
        } else if (line instanceof ExportLine.Withheld entry) {
            members.put("time", entry.time());
            members.put(WITHHELD, entry.digest().toHex());
        } else {
            members.put(ExportPage.MISSED, ((ExportLine.Marker) line).missed());
        }
        if (line instanceof ExportLine.Entry entry && (isNewHead || !followsEntry)) {
            members.put(PREVIOUS, entry.previous().toHex());
        }
        if (isNewHead || line instanceof ExportLine.Marker) {
            members.put(ExportPage.RECEIPTS, List.of(head.receipt().encode()));
        }
        lastHead = head;
        followsEntry = line instanceof ExportLine.Entry;
        return members;
    }

    /**
     * Parses the next line. Empty unless it is exactly what {@link #next} makes of the result.
     *
     * @param members what {@link JsonText#read} makes of the text
     * @param link that of the line before; null if it is unknown
     */
    Optional<ExportLine> parse(String text, Map<String, Object> members, long number, Digest link, SignedHead head) {
        try {
            return parse(members, number, link).filter(line -> JsonText.represents(text, next(line, head)));
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    private static Optional<ExportLine> parse(Map<String, Object> members, long number, Digest link) {
        if (members.get(ExportPage.MISSED) instanceof String missed) {
            return Optional.of(new ExportLine.Marker(number, Long.parseLong(missed)));
        }
        Digest previous = members.get(PREVIOUS) instanceof String hex ? digest(hex) : Objects.requireNonNull(link);
        if (members.get(WITHHELD) instanceof String hex) {
            long millis = Instant.parse((String) members.get("time")).toEpochMilli();
            return Optional.of(new ExportLine.Withheld(number, Instant.ofEpochMilli(millis), previous, digest(hex)));
        }
        return Optional.of(ChainedEntries.rebuild(members, previous).decode(number))
                .filter(StoredEntry::isChained) // No head vouches for any other.
                .map(stored -> new ExportLine.Disclosed(stored, members.containsKey(ChainedEntries.RAW)));
    }

    private static Digest digest(String hex) {
        return Digest.of(Bytes.fromHex(hex).toArray());
    }
}
