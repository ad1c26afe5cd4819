package dev.quorate.simulator.workload;

import dev.quorate.core.Operation;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.OperationGenerator;
import dev.quorate.simulator.kernel.Randomness;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The simulator's built-in service: numeric registers. Operations and results are strings, to keep histories readable.
 *
 * <table>
 *   <caption>Operations</caption>
 *   <tr><td>{@code get x}</td><td>the value, 0 if it was never written</td></tr>
 *   <tr><td>{@code put x 5}</td><td>{@code ok}</td></tr>
 *   <tr><td>{@code cas x 5 7}</td><td>{@code true} if x was 5, and is 7 now; else {@code false}</td></tr>
 *   <tr><td>{@code add x 3}</td><td>the new value, which exposes duplicate execution</td></tr>
 * </table>
 *
 * <p>Each migration adds 1 to all registers. From version 1 on, snapshots name their version, and so do the
 * values that {@code get} and {@code add} return, together with the number of migrations.
 */
public final class SimService implements ReplicatedService {
    private static final List<String> KEYS = List.of("x", "y", "z");
    /** Few values, so that they come back: a wrong read of a value that was there before (ABA) has to be possible. */
    private static final int VALUES = 3;

    private static final int MAX_DIGITS = 20;
    private static final double SHARE_OF_BULK = 0.25;

    private final SortedMap<String, Long> registers = new TreeMap<>();
    /** The position at which each register was last written. */
    private final SortedMap<String, SequenceNumber> lastChanged = new TreeMap<>();
    /** Over all agreed values so far, so that replicas differ if these do. */
    private long agreed;

    private long lastMillis;
    private int migrations;
    private final int newestVersion;

    /** Creates a service that supports only version 0. */
    public SimService() {
        this(0);
    }

    /** Runs the versions from 0 to {@code newestVersion}. */
    public SimService(int newestVersion) {
        this.newestVersion = newestVersion;
    }

    /** Returns a random read or write, over few keys and few values. */
    public static Bytes randomOperation(Randomness random) {
        String key = random.pick(KEYS);
        String text = switch (random.below(8)) {
            case 0, 1, 2 -> "get " + key;
            case 3, 4 -> "put " + key + " " + random.below(VALUES);
            case 5, 6 -> "cas " + key + " " + random.below(VALUES) + " " + random.below(VALUES);
            default -> "add " + key + " 1";
        };
        return Bytes.wrap(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Gives some operations a last word that the service ignores, and which is so long that a client reserves a turn for it. */
    public static OperationGenerator withBulk(OperationGenerator operations) {
        return random -> {
            Bytes operation = operations.next(random);
            if (!random.chance(SHARE_OF_BULK)) {
                return operation;
            }
            byte[] padded = Arrays.copyOf(operation.toArray(), random.between(17 << 10, 40 << 10));
            padded[operation.length()] = ' ';
            return Bytes.wrap(padded);
        };
    }

    /** Returns an operation for a faulty client: either invalid, or on a register that correct clients do not use. */
    public static Bytes faultyOperation(Randomness random) {
        String text = random.chance(0.9) ? "add faulty " + random.below(VALUES) : "nonsense w";
        return Bytes.wrap(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns whether an operation is read-only. */
    public static boolean isRead(Bytes operation) {
        return new String(operation.unsafeArray(), StandardCharsets.US_ASCII).startsWith("get ");
    }

    /** Returns the register that an operation touches. */
    public static Optional<Bytes> keyOf(Bytes operation) {
        String[] words = new String(operation.unsafeArray(), StandardCharsets.US_ASCII).split(" ", -1);
        return words.length < 2
                ? Optional.empty()
                : Optional.of(Bytes.wrap(words[1].getBytes(StandardCharsets.US_ASCII)));
    }

    @Override
    public byte[] execute(Operation operation) {
        long millis = operation.time().toEpochMilli();
        if (millis < lastMillis) {
            throw new IllegalStateException("the agreed time goes back from " + lastMillis + " to " + millis);
        }
        lastMillis = millis;
        if (millis > 0) {
            // Where nothing is agreed on, in the checker's model, reading must not change the state: it could not be
            // explored.
            agreed = 31 * agreed + millis + operation.random().nextLong();
        }
        return apply(operation).getBytes(StandardCharsets.US_ASCII);
    }

    /** Reads a register. For all but {@code x}, the result includes the position of the last write. */
    @Override
    public ReadResult read(Operation operation) {
        if (!isRead(operation.bytes())) {
            throw new UnsupportedOperationException("not a read: " + operation.asString());
        }
        String key = operation.asString().split(" ", -1)[1];
        byte[] value = text(registers.getOrDefault(key, 0L), operation).getBytes(StandardCharsets.US_ASCII);
        return key.equals(KEYS.get(0))
                ? ReadResult.of(value)
                : ReadResult.of(value, lastChanged.getOrDefault(key, SequenceNumber.ZERO));
    }

    private String text(long value, Operation operation) {
        int version = operation.serviceVersion();
        return version == 0 && migrations == 0 ? Long.toString(value) : value + " v" + version + "/" + migrations;
    }

    @Override
    public int newestServiceVersion() {
        return newestVersion;
    }

    @Override
    public void migrateToVersion(int version) {
        registers.replaceAll((key, value) -> value + 1);
        migrations++;
    }

    private void set(String key, long value, SequenceNumber at) {
        registers.put(key, value);
        lastChanged.put(key, at);
    }

    private String apply(Operation operation) {
        SequenceNumber at = operation.sequenceNumber();
        String[] words = operation.asString().split(" ", -1);
        String key = words[1];
        long value = registers.getOrDefault(key, 0L);
        return switch (words[0]) {
            case "get" -> text(value, operation);
            case "put" -> {
                set(key, number(words[2]), at);
                yield "ok";
            }
            case "cas" -> Boolean.toString(compareAndSet(key, value, words, at));
            case "add" -> {
                set(key, value + number(words[2]), at);
                yield text(value + number(words[2]), operation);
            }
            default -> throw new IllegalArgumentException("no such operation: " + words[0]);
        };
    }

    private static long number(String word) {
        if (word.length() > MAX_DIGITS) {
            throw new IllegalArgumentException("no number"); // Faulty clients send long ones: quoting them is slow.
        }
        return Long.parseLong(word);
    }

    private boolean compareAndSet(String key, long value, String[] words, SequenceNumber at) {
        if (value != number(words[2])) {
            return false;
        }
        set(key, number(words[3]), at);
        return true;
    }

    @Override
    public void snapshot(SnapshotWriter out) throws IOException {
        if (out.serviceVersion() > 0) {
            out.writeInt(out.serviceVersion());
            out.writeInt(migrations);
        }
        out.writeLong(agreed);
        out.writeLong(lastMillis);
        out.writeInt(registers.size());
        for (Map.Entry<String, Long> register : registers.entrySet()) {
            out.writeUTF(register.getKey());
            out.writeLong(register.getValue());
            out.writeLong(lastChanged.get(register.getKey()).value());
        }
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
        if (in.serviceVersion() > 0 && in.readInt() != in.serviceVersion()) {
            throw new IOException("the state is not of version " + in.serviceVersion());
        }
        migrations = in.serviceVersion() > 0 ? in.readInt() : 0;
        agreed = in.readLong();
        lastMillis = in.readLong();
        registers.clear();
        lastChanged.clear();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            set(in.readUTF(), in.readLong(), new SequenceNumber(in.readLong()));
        }
    }

    @Override
    public String toString() {
        return registers.toString();
    }
}
