package dev.quorate.objects.load;

import dev.quorate.crypto.Digest;
import dev.quorate.objects.codec.Codec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Reads the rows of a load, and keeps a chained digest by which a later run recognises them. */
final class Input {
    private final Iterator<?> rows;
    private final Codec<Object> codec;
    private long count;
    private Digest digest = Digest.sha256(new byte[0]);
    private int lastBytes;

    Input(Iterator<?> rows, Codec<Object> codec) {
        this.rows = rows;
        this.codec = codec;
    }

    /** Skips what earlier runs have read, and gives their open batches their rows again. */
    void catchUp(ProgressFile file) throws IOException {
        while (count < file.rowsRead && rows.hasNext()) {
            Object row = next();
            file.open.stream()
                    .filter(batch -> batch.first <= count && count < batch.first + batch.count)
                    .forEach(batch -> batch.rows.add(row));
        }
        if (file.rowsRead > 0 && !file.rowsDigest.equals(digest.toBytes().toHex())) {
            throw file.changed();
        }
    }

    boolean hasMore() {
        return rows.hasNext();
    }

    /** Opens the next batch in the file; empty at the end of the rows. */
    Optional<Batch> nextBatch(int maxRows, int maxBytes, ProgressFile file) {
        List<Object> taken = new ArrayList<>();
        for (long bytes = 0; taken.size() < maxRows && bytes < maxBytes && rows.hasNext(); bytes += lastBytes) {
            taken.add(next());
        }
        if (taken.isEmpty()) {
            return Optional.empty();
        }
        Batch batch = Batch.of(file.rowsRead + 1, taken);
        file.open.add(batch);
        file.rowsRead = count;
        file.rowsDigest = digest.toBytes().toHex();
        return Optional.of(batch);
    }

    private Object next() {
        Object row = rows.next();
        byte[] bytes = encode(row);
        count++;
        lastBytes = bytes.length;
        digest = Digest.sha256(digest.toArray(), bytes);
        return row;
    }

    private byte[] encode(Object row) {
        try {
            return codec.encode(row);
        } catch (RuntimeException e) {
            return new byte[0]; // Its batch fails in the same way, which then names the row.
        }
    }
}
