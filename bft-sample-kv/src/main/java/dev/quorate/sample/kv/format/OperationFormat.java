package dev.quorate.sample.kv.format;

import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.FormatException;
import dev.quorate.sample.kv.format.KvOperation.CompareAndSet;
import dev.quorate.sample.kv.format.KvOperation.Delete;
import dev.quorate.sample.kv.format.KvOperation.Fill;
import dev.quorate.sample.kv.format.KvOperation.Get;
import dev.quorate.sample.kv.format.KvOperation.Migrate;
import dev.quorate.sample.kv.format.KvOperation.Noop;
import dev.quorate.sample.kv.format.KvOperation.Put;
import dev.quorate.sample.kv.format.KvOperation.Scan;
import dev.quorate.sample.kv.format.KvOperation.Size;
import java.util.List;
import java.util.Optional;

/**
 * {@link KvOperation}s as bytes: one byte that says which it is, then its fields in the order of the record.
 */
public final class OperationFormat {
    private static final int PUT = 1;
    private static final int GET = 2;
    private static final int DELETE = 3;
    private static final int COMPARE_AND_SET = 4;
    private static final int SCAN = 5;
    private static final int SIZE = 6;
    private static final int NOOP = 7;
    private static final int FILL = 8;
    private static final int MIGRATE = 9;

    /** In the order of the codes. */
    private static final List<String> NAMES =
            List.of("put", "get", "delete", "compare-and-set", "scan", "size", "noop", "fill", "migrate");

    /**
     * Follows the codes that earlier releases did not know. They refused such operations, and their logs may hold some: a replay
     * must refuse them again. No client has sent these random bytes by accident.
     */
    private static final Bytes MARK = Bytes.fromHex("bfce0f3b5e51a9c23bbcd1c115ebc3ba");

    private OperationFormat() {}

    public static byte[] encode(KvOperation operation) {
        StrictWriter out = new StrictWriter();
        switch (operation) {
            case Put put -> out.writeByte(PUT).writeBytes(put.key()).writeBytes(put.value());
            case Get get -> out.writeByte(GET).writeBytes(get.key());
            case Delete delete -> out.writeByte(DELETE).writeBytes(delete.key());
            case CompareAndSet cas ->
                out.writeByte(COMPARE_AND_SET)
                        .writeBytes(cas.key())
                        .writeOptionalBytes(cas.expected())
                        .writeBytes(cas.update());
            case Scan scan ->
                out.writeByte(SCAN)
                        .writeBytes(scan.from())
                        .writeOptionalBytes(scan.to())
                        .writeInt(scan.limit());
            case Size _ -> out.writeByte(SIZE);
            case Noop noop -> out.writeByte(NOOP).writeBytes(noop.padding()).writeInt(noop.resultBytes());
            case Fill fill ->
                out.writeByte(FILL)
                        .writeBytes(MARK)
                        .writeLong(fill.first())
                        .writeInt(fill.count())
                        .writeInt(fill.valueBytes());
            case Migrate _ -> out.writeByte(MIGRATE).writeBytes(MARK);
        }
        return out.toByteArray();
    }

    /** What the operation is called, by its first byte alone. */
    public static Optional<String> nameOf(Bytes operation) {
        int code = operation.isEmpty() ? 0 : operation.at(0);
        return code >= PUT && code <= NAMES.size() ? Optional.of(NAMES.get(code - PUT)) : Optional.empty();
    }

    /** Throws {@link FormatException} for everything that {@link #encode} does not write. */
    public static KvOperation decode(Bytes bytes) throws FormatException {
        StrictReader in = new StrictReader(bytes);
        try {
            KvOperation operation = read(in);
            in.requireEnd();
            return operation;
        } catch (IllegalArgumentException e) {
            throw new FormatException(e.getMessage(), e);
        }
    }

    private static KvOperation read(StrictReader in) throws FormatException {
        int code = in.readByte();
        if (code > NOOP && !in.readBytes().equals(MARK)) {
            throw new FormatException("unknown operation " + code);
        }
        return switch (code) {
            case PUT -> new Put(in.readBytes(), in.readBytes());
            case GET -> new Get(in.readBytes());
            case DELETE -> new Delete(in.readBytes());
            case COMPARE_AND_SET -> new CompareAndSet(in.readBytes(), in.readOptionalBytes(), in.readBytes());
            case SCAN -> new Scan(in.readBytes(), in.readOptionalBytes(), in.readInt());
            case SIZE -> new Size();
            case NOOP -> new Noop(in.readBytes(), in.readInt());
            case FILL -> new Fill(in.readLong(), in.readInt(), in.readInt());
            case MIGRATE -> new Migrate();
            default -> throw new FormatException("unknown operation " + code);
        };
    }
}
