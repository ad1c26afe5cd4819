package dev.quorate.operator.inspect;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.backup.Seeding;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.objects.journal.store.JournalHead;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.LineSource;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Verifies one export. Believes only signatures, and counts the entries that they do not cover. */
final class ExportCheck implements ExportReader.Checker {
    private static final int UNSIGNED = 3;
    private static final int WITHHELD = 5;

    private final Path file;
    private final TrustOptions trust;
    private final AuditPeriod period;
    /** A recovery may have dropped the read of a page, and kept all of its entries. */
    private final ClusterHistory withoutDecisions;

    private ExportReader reader;
    private ExecutedCall lastRead;
    /** The time of entry 0, if the file has it. Earlier calls were not journalled. */
    private Optional<Instant> beginning = Optional.empty();

    private long withReplacedKeys;
    private long expired;
    private long unsigned;
    private long withheld;
    private long withheldInPeriod;

    /** The number after the last gap. */
    private long expiredEnd;

    // Whether missing entries may lie in the period.
    private boolean lacksExpired;
    private boolean lacksBeginning;

    private boolean hasEntryBeforePeriod;
    private boolean isPeriodOver;

    // The positions of the disclosed entries that enclose the period. A restore between them shows as a leap.
    private long positionBefore;
    private OptionalLong positionAfter = OptionalLong.empty();

    ExportCheck(Path file, TrustOptions trust, AuditPeriod period) {
        this.file = file;
        this.trust = trust;
        this.period = period;
        this.withoutDecisions = trust.history().withoutDecisions();
    }

    /** Throws a {@link CliException} unless the file is valid. */
    void run(Bytes clusterId, ExportReader.Listener listener) throws IOException {
        try (InputStream in = LineSource.open(file)) {
            reader = new ExportReader(new LineSource(file, in), Optional.of(clusterId), this);
            reader.forEach(line -> {
                count(line);
                listener.onLine(line);
            });
        }
        long end = reader.head()
                .map(head -> head.content().end())
                .or(() -> reader.lastPage().map(page -> page.content().end()))
                .orElseThrow(
                        () -> refused("has no signed page, so it proves nothing. Export the journal to a new file"));
        if (reader.next() < end) {
            throw refused("ends early: entries " + reader.next() + " to " + (end - 1)
                    + " are missing. Run export-journal again to add them");
        } else if (period.reachesBeyond(lastRead.time())) {
            throw refused(
                    "was exported at " + lastRead.time() + ", before the period was over. Ask for a later export");
        }
        reader.head().map(SignedHead::content).ifPresent(this::judgeGaps);
        unsigned += reader.unvouched();
        if (unsigned > 0) {
            trust.doubt(
                    unsigned
                            + " entries are unsigned. Export the journal to a new file, or drop them with redact-journal --from");
        }
    }

    /** Agreed time never decreases, so an entry's time bounds those of its neighbours. */
    private void count(ExportLine line) {
        if (line instanceof ExportLine.Entry entry) {
            boolean isWithheld = entry instanceof ExportLine.Withheld;
            withheld += isWithheld ? 1 : 0;
            beginning = line.number() == 0 ? Optional.of(entry.time()) : beginning;
            isPeriodOver = period.isOverAt(entry.time());
            if (entry instanceof ExportLine.Disclosed disclosed) {
                enclose(disclosed.stored().content());
            }
            if (period.startsAfter(entry.time())) {
                hasEntryBeforePeriod = true;
                lacksExpired = false;
            } else {
                withheldInPeriod += isWithheld && !isPeriodOver ? 1 : 0;
            }
        } else if (line instanceof ExportLine.Marker marker && marker.missed() > 0) {
            expired += marker.missed();
            expiredEnd = marker.number() + 1;
            lacksExpired |= !isPeriodOver;
        }
    }

    private void enclose(JournalEntry entry) {
        if (period.hasStart() && !period.startsBefore(entry.time())) {
            positionBefore = entry.position().value();
        } else if (isPeriodOver && positionAfter.isEmpty()) {
            positionAfter = OptionalLong.of(entry.position().value());
        }
    }

    /** A file without its last runs is a valid earlier export, so only the reader can say how far it must reach. */
    void requireEndOfPeriod() {
        if (!period.hasEnd()) {
            throw refused("may lack its last runs. Name the end of the period with --until, at the latest "
                    + lastRead.time() + ", or pass --no-strict");
        }
    }

    private void judgeGaps(JournalHead head) {
        if (wasKept(expiredEnd - 1)) {
            throw refused("says that entry " + (expiredEnd - 1) + " has expired, but the replicas still had it");
        }
        boolean expiredBeforePeriod = period.startsAfter(head.expiredUntil());
        lacksExpired &= !expiredBeforePeriod;
        lacksBeginning = !hasEntryBeforePeriod && reader.first() > (expiredBeforePeriod ? head.first() : 0);
    }

    @Override
    public void onUnsigned(long number, String line) {
        unsigned = number + 1;
    }

    @Override
    public void onReceipt(Receipt receipt) throws InvalidProofException {
        onVerified(withoutDecisions.checkState(receipt));
        trust.withdrawing(lastRead.epoch(), lastRead.client(), lastRead.position())
                .ifPresent(
                        decision -> trust.doubt(decision + " has withdrawn the read of a page. Ask for a new export"));
    }

    @Override
    public void onPage(ExportPage page) {
        for (JournalEntry entry : page.content().entries()) {
            trust.withdrawing(page.epoch(), entry.client(), entry.position()).ifPresent(decision -> {
                throw refused("has entry " + entry.number() + ", which " + decision
                        + " has withdrawn. Export the journal to a new file");
            });
        }
    }

    @Override
    public void onStretch(SignedHead head) throws InvalidProofException {
        onVerified(trust.history().checkState(head.receipt()));
    }

    private void onVerified(ExecutedCall read) {
        lastRead = read;
        withReplacedKeys += trust.history().replacedKeys(read).isEmpty() ? 0 : 1;
    }

    /** Whether the last head shows that this entry had not expired. */
    boolean wasKept(long number) {
        return reader.head().filter(head -> number >= head.content().first()).isPresent();
    }

    boolean hasUnsigned() {
        return unsigned > 0;
    }

    Map<String, Object> summary() {
        long verified = Math.max(0, reader.next() - reader.first() - expired - unsigned - withheld);
        Map<String, Object> shown = Untyped.object("verified", verified, "expired", expired, "unsigned", unsigned);
        if (reader.first() + withheld > 0) {
            shown.put("withheld", withheld);
            shown.put("withheldInPeriod", withheldInPeriod);
            shown.put("firstNumber", reader.first());
            shown.put("periodIsComplete", exitCode() == 0);
        }
        Map<String, Object> last = Untyped.object(
                "epoch", lastRead.epoch(), "position", lastRead.position().value(), "time", lastRead.time());
        last.putAll(trust.remarks(lastRead));
        beginning.ifPresent(time -> shown.put("journalBeganAt", time));
        shown.put("completeAt", last);
        shown.put("receiptsWithReplacedKeys", withReplacedKeys);
        if (!trust.history().recoveredEpochs().isEmpty()) {
            shown.put("recoveredEpochs", List.copyOf(trust.history().recoveredEpochs()));
        }
        whyIncomplete().ifPresent(reason -> shown.put("incomplete", reason));
        return shown;
    }

    /** Why calls of the period may be absent from the journal itself. */
    private Optional<String> whyIncomplete() {
        if (beginning.filter(period::startsBefore).isPresent() || (reader.next() == 0 && period.hasStart())) {
            return Optional.of(
                    "the period begins before the journal's first entry, so calls may not have been journalled. Begin at journalBeganAt, or omit --from");
        } else if (positionAfter.orElse(lastRead.position().value()) - positionBefore >= Seeding.SKIPPED_POSITIONS) {
            return Optional.of(
                    "the cluster was restored, and may have lost calls of the period. Look for them in an earlier export, or begin at a disclosed entry after the restore");
        }
        return Optional.empty();
    }

    int exitCode() {
        if (hasUnsigned()) {
            return UNSIGNED;
        } else if (withheldInPeriod > 0 || lacksBeginning) {
            return WITHHELD;
        }
        return lacksExpired || whyIncomplete().isPresent() ? ExportJournalCommand.MISSED : 0;
    }

    private CliException refused(String why) {
        return CliException.mistake(Text.quote(file) + " " + why);
    }
}
