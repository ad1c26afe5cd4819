package dev.quorate.objects.load;

import dev.quorate.core.CallKey;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.files.DirectoryLock;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.TextFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What a load has sent, written before each batch leaves. Every row up to {@link #rowsRead} has been settled, unless it is in an open batch.
 *
 * <pre>
 * quorate load 1
 * id, digest of what is loaded where
 * rows read, their digest, rows loaded, last serial
 * first row, count, serial, witness         for each open batch
 * digest of these lines
 * </pre>
 */
final class ProgressFile implements Closeable {
    private static final String FORMAT = "quorate load 1";
    private static final int MAX_BYTES = 1 << 20;

    private final Path path;
    private final String subject;
    private final DirectoryLock lock;

    /** Distinguishes the idempotency keys of this load. */
    private String id = UUID.randomUUID().toString();

    /** In the order of their rows. */
    final NavigableSet<Batch> open = new TreeSet<>(Comparator.comparingLong(batch -> batch.first));

    long rowsRead;
    String rowsDigest = "-";
    long loaded;
    long lastSerial;

    /** Locks the file, and reads it if it exists. */
    ProgressFile(Path path, String subject) throws IOException {
        this.path = path;
        this.subject = Digest.sha256(subject.getBytes(StandardCharsets.UTF_8))
                .toBytes()
                .toHex();
        lock = DirectoryLock.take(
                path.toAbsolutePath().getParent(),
                path.getFileName() + ".lock",
                _ -> new IOException("another load is using " + path + ": wait for it to end"));
        try {
            if (Files.exists(path)) {
                read(TextFiles.read(path, MAX_BYTES).lines().toList());
            }
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private void read(List<String> lines) throws IOException {
        try {
            if (!lines.getFirst().equals(FORMAT)
                    || !lines.getLast().equals(checksum(lines.subList(0, lines.size() - 1)))) {
                throw new IllegalArgumentException();
            } else if (!lines.get(1).endsWith(" " + subject)) {
                throw changed();
            }
            id = lines.get(1).split(" ", -1)[0];
            String[] totals = lines.get(2).split(" ", -1);
            rowsRead = Long.parseLong(totals[0]);
            rowsDigest = totals[1];
            loaded = Long.parseLong(totals[2]);
            lastSerial = Long.parseLong(totals[3]);
            for (String line : lines.subList(3, lines.size() - 1)) {
                long[] numbers = Stream.of(line.split(" ", -1))
                        .mapToLong(Long::parseLong)
                        .toArray();
                Batch batch = new Batch(numbers[0], Math.toIntExact(numbers[1]));
                batch.serial = numbers[2];
                batch.witness = numbers[3];
                batch.isRepeated = batch.serial > 0;
                open.add(batch);
            }
        } catch (RuntimeException e) {
            throw new IOException(
                    path
                            + " is damaged, or no record of a load: find out which rows have arrived, and load the others with another file",
                    e);
        }
    }

    private static String checksum(List<String> lines) {
        return Digest.sha256(String.join("\n", lines).getBytes(StandardCharsets.UTF_8))
                .toBytes()
                .toHex();
    }

    IOException changed() {
        return new IOException("the rows, the method or the cluster differ from those of the load that " + path
                + " records. Resume with the same ones. To load all rows anew, delete that file");
    }

    CallKey keyOf(long serial) {
        return new CallKey("load " + id + " " + serial);
    }

    void write() throws IOException {
        List<String> lines = new ArrayList<>(
                List.of(FORMAT, id + " " + subject, rowsRead + " " + rowsDigest + " " + loaded + " " + lastSerial));
        open.forEach(batch -> lines.add(batch.first + " " + batch.count + " " + batch.serial + " " + batch.witness));
        lines.add(checksum(lines));
        DurableWrite.FOLDER_FILE.replace(path, String.join("\n", lines) + "\n");
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
