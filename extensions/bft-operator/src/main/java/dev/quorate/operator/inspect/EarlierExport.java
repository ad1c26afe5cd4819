package dev.quorate.operator.inspect;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.journal.store.Chain;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.LineSource;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/** Compares an earlier export with one that is being verified. Its own signatures do not matter, since one common link confirms a stretch. */
final class EarlierExport implements ExportReader.Listener {
    private final Path file;
    private final ExportReader reader;

    /** The first line that has not been compared; null at the end. */
    private ExportLine line;

    /** The entries since the last confirmed one that a later link would confirm. */
    private long pending;

    private long entries;
    private long confirmed;
    private long lastExpired = -1;

    /** The first number at which the two are known to differ. */
    private OptionalLong fork = OptionalLong.empty();

    EarlierExport(Path file, InputStream in) throws IOException {
        this.file = file;
        reader = new ExportReader(new LineSource(file, in), Optional.empty(), new ExportReader.Checker() {});
        advance();
    }

    private void advance() throws IOException {
        line = reader.read();
        if (line instanceof ExportLine.Marker marker) {
            pending = marker.missed() > 0 ? 0 : pending;
            lastExpired = marker.missed() > 0 ? marker.number() : lastExpired;
        } else if (line != null) {
            entries++;
            pending = line instanceof ExportLine.Entry entry && !entry.link().equals(Chain.START) ? pending + 1 : 0;
        }
    }

    @Override
    public void onLine(ExportLine later) throws IOException {
        if (later instanceof ExportLine.Entry entry) {
            compare(entry.number() - 1, entry.previous());
            compare(entry.number(), entry.link());
            if (line instanceof ExportLine.Disclosed own
                    && own.number() == entry.number()
                    && !own.stored().isChained()) {
                judge(own.equals(later), 1);
            }
        }
    }

    private void compare(long number, Digest link) throws IOException {
        while (line != null && line.number() < number) {
            advance();
        }
        if (line instanceof ExportLine.Entry own && own.number() == number) {
            judge(own.link().equals(link), pending);
            pending = 0;
        }
    }

    private void judge(boolean agrees, long count) {
        confirmed += agrees ? count : 0;
        fork = agrees || fork.isPresent() ? fork : OptionalLong.of(line.number());
    }

    /** The later export is valid. Returns how many entries it confirms, and throws unless the two are one history. */
    long conclude(ExportCheck later, Bytes clusterId, TrustOptions trust) throws IOException {
        while (line != null) {
            advance();
        }
        if (fork.isPresent()) {
            throw CliException.mistake(Text.quote(file) + " has another history, from entry " + fork.getAsLong()
                    + " or earlier. " + cause(clusterId, trust));
        } else if (confirmed == 0) {
            throw CliException.mistake(
                    Text.quote(file) + " has no entry that the later export confirms. Ask for exports that overlap");
        } else if (confirmed < entries) {
            trust.doubt((entries - confirmed) + " entries of " + Text.quote(file)
                    + " are not confirmed. Give the older export to --against, and ask for a newer one that covers it");
        }
        if (later.wasKept(lastExpired)) { // Only a doubt, because a recovery or a restore can bring entries back.
            trust.doubt(Text.quote(file) + " says that entry " + lastExpired
                    + " has expired, but the replicas still had it later. Rely on the later export");
        }
        return confirmed;
    }

    private String cause(Bytes clusterId, TrustOptions trust) {
        if (!clusterId.toHex().equals(reader.cluster())) {
            return "It is of another cluster, or from before a restore";
        }
        return trust.history().recoveredEpochs().contains(reader.epoch())
                ? "A recovery ended epoch " + reader.epoch() + ", in which it was exported"
                : "No known recovery explains that, so assume tampering";
    }
}
