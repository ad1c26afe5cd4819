package dev.quorate.core.backup;

import dev.quorate.core.InvalidBackupException;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** Reads what {@link RecordOutput} wrote. It finds every cut and every accident before a record is parsed. */
final class RecordInput {
    private final InputStream in;
    private final RunningDigest read = new RunningDigest();

    /** The kind of the record whose label was read; null between records. */
    private RecordKind kind;

    private int length;
    private long start;

    /** The digest of all bytes before the end record, once its label is read. */
    private Digest beforeEnd;

    RecordInput(InputStream in) throws IOException {
        this.in = new BufferedInputStream(in, RecordOutput.BUFFER_BYTES);
        byte[] magic = RecordOutput.MAGIC.unsafeArray();
        byte[] found = this.in.readNBytes(magic.length);
        read.add(found);
        if (found.length == 0) {
            throw new InvalidBackupException("not a backup: the file is empty");
        }
        if (!Arrays.equals(found, 0, found.length, magic, 0, found.length)) {
            throw new InvalidBackupException(
                    "not a backup: it does not begin with \"quorate-backup\" and a zero byte. Decrypt or unpack it first");
        }
        int version = ByteBuffer.wrap(take(Short.BYTES)).getChar();
        if (version != RecordOutput.VERSION) {
            throw new InvalidBackupException("the backup has version " + version + ", but this release reads version "
                    + RecordOutput.VERSION + ": use the release that wrote it");
        }
    }

    /** The content of the next record, if it is of that kind. */
    Optional<Bytes> next(RecordKind wanted) throws IOException {
        if (kind == null) {
            readLabel();
        }
        if (kind != wanted) {
            return Optional.empty();
        }
        kind = null;
        return Optional.of(Bytes.wrap(checked(take(length))));
    }

    /** The content of the next record, which has to be of that kind. */
    Bytes require(RecordKind wanted) throws IOException {
        Optional<Bytes> content = next(wanted);
        if (content.isEmpty()) {
            throw malformed("is of the kind '" + kind + "', but the kind '" + wanted + "' must come next");
        }
        return content.get();
    }

    private void readLabel() throws IOException {
        start = read.length();
        byte[] label = takeUndigested(RecordOutput.LABEL_BYTES);
        if (label[0] == RecordKind.END.code()) {
            beforeEnd = read.digest();
        }
        read.add(label);
        length = ByteBuffer.wrap(checked(label)).getInt(1);
        kind = Arrays.stream(RecordKind.values())
                .filter(known -> known.code() == label[0])
                .findFirst()
                .orElseThrow(() -> malformed("is of an unknown kind"));
        if (length < 0 || length > kind.maxBytes()) {
            throw malformed("has more than " + kind.maxBytes() + " bytes");
        }
    }

    private byte[] checked(byte[] bytes) throws IOException {
        if (!Arrays.equals(take(Integer.BYTES), RecordOutput.checksum(bytes))) {
            throw new InvalidBackupException("the backup is damaged: the record at byte " + start
                    + " does not match its checksum. Use another copy");
        }
        return bytes;
    }

    private byte[] take(int count) throws IOException {
        byte[] bytes = takeUndigested(count);
        read.add(bytes);
        return bytes;
    }

    /** Allocates only as much as the file really has. */
    private byte[] takeUndigested(int count) throws IOException {
        byte[] bytes = in.readNBytes(count);
        if (bytes.length < count) {
            throw new InvalidBackupException("the backup is truncated: it ends after " + (read.length() + bytes.length)
                    + " bytes, without its end mark. Use another copy");
        }
        return bytes;
    }

    /** A refusal of the current record. */
    InvalidBackupException malformed(String fault) {
        return new InvalidBackupException("the backup is malformed: the record at byte " + start + " " + fault);
    }

    void requireEndOfFile() throws IOException {
        if (in.read() >= 0) {
            throw new InvalidBackupException(
                    "the backup has extra bytes after its end mark at byte " + start + ". Use another copy");
        }
    }

    Digest beforeEnd() {
        return beforeEnd;
    }

    /** The digest of all bytes so far. */
    Digest digest() {
        return read.digest();
    }

    long position() {
        return read.length();
    }
}
