package dev.quorate.core.backup;

import dev.quorate.crypto.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Takes a backup apart, and puts it together again with correct checksums and a correct end mark. It has no keys. */
final class Forger {
    record Entry(RecordKind kind, Bytes content) {}

    /** All records but the end mark. */
    final List<Entry> records = new ArrayList<>();

    long position;

    Forger(byte[] file) throws IOException {
        RecordInput in = new RecordInput(new ByteArrayInputStream(file));
        for (RecordKind kind : RecordKind.values()) {
            Optional<Bytes> next = kind == RecordKind.END ? Optional.empty() : in.next(kind);
            for (; next.isPresent(); next = in.next(kind)) {
                records.add(new Entry(kind, next.get()));
            }
        }
        position = in.require(RecordKind.END).unsafeBuffer().getLong();
    }

    int first(RecordKind kind) {
        return records.stream().map(Entry::kind).toList().indexOf(kind);
    }

    Forger replace(int index, Bytes content) {
        records.set(index, new Entry(records.get(index).kind(), content));
        return this;
    }

    byte[] file() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        RecordOutput out = new RecordOutput(bytes);
        for (Entry record : records) {
            out.write(record.kind(), record.content());
        }
        ByteBuffer end = ByteBuffer.allocate(RecordKind.END.maxBytes())
                .putLong(position)
                .put(out.digest().toArray());
        out.write(RecordKind.END, Bytes.wrap(end.array()));
        out.flush();
        return bytes.toByteArray();
    }
}
