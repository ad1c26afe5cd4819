package dev.quorate.objects.journal.store;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.CallKey.Outcome.Kind;
import dev.quorate.core.ClientId;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.journal.JournalEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A {@link JournalEntry} in two parts. Numbers are varints, and strings and bytes begin with their length.
 *
 * @param shared what all calls of a method have in common: its name, and the beginning of the operation
 * @param own time in ms, client, position, client's name, service version, whether it is a timer, the rest of the operation,
 *     outcome, value. From level 6 on, the previous link (32) and the {@link CallInputs} follow
 */
public record EntryBytes(Bytes shared, Bytes own) {
    /** In the order of their codes. */
    private static final List<Kind> KINDS = List.of(Kind.RETURNED, Kind.REFUSED, Kind.FAILED, Kind.TOO_LARGE);

    public static EntryBytes of(Operation operation, JournalStore.Subject subject, Kind outcome, byte[] value) {
        byte[] shared = Codec.bytesOf(out -> {
            out.writeStringNoTag(subject.method());
            out.writeByteArrayNoTag(subject.head().unsafeArray());
        });
        byte[] own = Codec.bytesOf(out -> {
            out.writeUInt64NoTag(operation.time().toEpochMilli());
            out.writeUInt32NoTag(operation.client().value());
            out.writeUInt64NoTag(operation.sequenceNumber().value());
            out.writeStringNoTag(operation.clientName().orElse(""));
            out.writeUInt32NoTag(operation.serviceVersion());
            out.writeBoolNoTag(operation.isTimer());
            out.writeByteArrayNoTag(subject.rest().unsafeArray());
            out.writeUInt32NoTag(KINDS.indexOf(outcome));
            out.writeByteArrayNoTag(value);
        });
        return new EntryBytes(Bytes.wrap(shared), Bytes.wrap(own));
    }

    /** Returns this entry with the parts that level 6 adds. */
    public EntryBytes chained(Digest previous, Bytes inputs) {
        return new EntryBytes(shared, join(own, join(previous.toBytes(), inputs)));
    }

    public Digest digest() {
        return digest(Digest.sha256(shared));
    }

    Digest digest(Digest ofShared) {
        return Digest.sha256(ofShared.toArray(), own.unsafeArray());
    }

    /** Other bytes may cause a {@link RuntimeException}. */
    public StoredEntry decode(long number) {
        CodedInputStream common = CodedInputStream.newInstance(shared.unsafeArray());
        CodedInputStream in = CodedInputStream.newInstance(own.unsafeArray());
        try {
            String method = common.readString();
            byte[] head = common.readByteArray();
            Instant time = Instant.ofEpochMilli(in.readUInt64());
            ClientId client = new ClientId(in.readUInt32());
            SequenceNumber position = new SequenceNumber(in.readUInt64());
            Optional<String> name = Optional.of(in.readString()).filter(text -> !text.isEmpty());
            int version = in.readUInt32();
            boolean isTimer = in.readBool();
            Bytes call = join(Bytes.wrap(head), Bytes.wrap(in.readByteArray()));
            JournalEntry content = new JournalEntry(
                    number,
                    position,
                    time,
                    client,
                    name,
                    version,
                    isTimer,
                    method,
                    head.length > 0 ? call : Bytes.EMPTY,
                    head.length > 0 ? Bytes.EMPTY : call,
                    KINDS.get(in.readUInt32()),
                    Bytes.wrap(in.readByteArray()));
            Digest previous = in.isAtEnd() ? Chain.START : Digest.of(in.readRawBytes(Digest.LENGTH));
            Bytes inputs = own.last(own.length() - in.getTotalBytesRead());
            if (!inputs.isEmpty()) {
                var _ = CallInputs.decode(inputs);
            }
            return new StoredEntry(content, this, previous, inputs);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Bytes join(Bytes first, Bytes second) {
        return Bytes.wrap(ByteBuffer.allocate(first.length() + second.length())
                .put(first.unsafeBuffer())
                .put(second.unsafeBuffer())
                .array());
    }
}
