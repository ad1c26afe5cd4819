package dev.quorate.operator.inspect;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.UserFiles;
import dev.quorate.objects.journal.store.ExportFormat;
import dev.quorate.objects.journal.store.StoredEntry;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.LineSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads an export for a replay. That takes two passes, because an edit shows only at the chain's next head. */
public final class ReplayedExport implements ExportFormat {
    @Override
    public Cursor open(Path file, Bytes clusterId, Consumer<String> progress) throws IOException {
        try (InputStream in = UserFiles.open(file)) {
            ExportReader all = reader(file, in, clusterId);
            all.forEach(line -> progress.accept("checking entry " + line.number()));
            if (all.head().isEmpty()) {
                throw new IOException("export the journal again at level 6: " + file + " has no chained entries");
            } else if (all.unvouched() > 0
                    || all.next() < all.head().get().content().end()) {
                throw new IOException("export the journal again: a run in " + file + " was cut short");
            }
            InputStream again = UserFiles.open(file);
            return new Lines(
                    again,
                    reader(file, again, clusterId),
                    all.next(),
                    all.head().get().epoch(),
                    progress);
        } catch (CliException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static ExportReader reader(Path file, InputStream in, Bytes clusterId) throws IOException {
        return new ExportReader(new LineSource(file, in), Optional.of(clusterId), new ExportReader.Checker() {});
    }

    private record Lines(InputStream in, ExportReader reader, long end, long epoch, Consumer<String> progress)
            implements Cursor {
        @Override
        public StoredEntry read(long number) throws IOException {
            ExportLine line = reader.read();
            for (; line != null && line.number() < number; line = reader.read()) {
                progress.accept("skipping entry " + line.number());
            }
            if (line == null || line.number() > number || line instanceof ExportLine.Marker) {
                throw new IOException(
                        "the export has a gap there. Use a later backup, or an export that began earlier");
            } else if (line instanceof ExportLine.Withheld) {
                throw new IOException("it is withheld. Use the unredacted export");
            } else if (line instanceof ExportLine.Disclosed entry
                    && entry.stored().isChained()) {
                return entry.stored();
            }
            throw new IOException(
                    "the journal records a call's inputs only from level 6 on. Use a backup from after the raise");
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
