package dev.quorate.core.smr.state;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotPart;
import dev.quorate.crypto.Bytes;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a replica itself adds to the state of its service, frozen at a checkpoint: the same at every replica after the same
 * batches. The replica's thread only gathers it; the thread that writes the state encodes it. Immutable.
 *
 * <p>The digest of a state covers these bytes, so they must never change. Numbers are big-endian, and their sizes in bytes are in
 * parentheses. Two flags say whether an optional section follows. Each is stored by inverting all bits of a number that is never
 * negative.
 *
 * <pre>
 * time (8)            flagged if the end of the epoch follows
 * end of the epoch    code of the next epoch (8), position (8), length (4) and bytes of the next configuration
 * rejoins (4)         flagged if the protocol's state follows them
 *   each              replica number (4), reserved (40), position (8), length (4) and bytes that are reserved
 * protocol's state    position (8), entries (4)
 *   each              replica number (4), three numbers (24), length (4) and bytes
 * retention           unless it is {@link Retention#NONE}: -1 (4), position (8) and time (8) of the last sweep, names (4)
 *   each              client (4), length (4) and UTF-8
 * sessions, results   see {@link SessionTable} and {@link KeptResults}
 * </pre>
 *
 * Reserved bytes are written as zeros, or left out if they have a length, and are ignored when they are read.
 */
public final class Bookkeeping {
    private static final int RESERVED_BYTES = 40;
    private static final int REJOIN_BYTES = 2 * Integer.BYTES + RESERVED_BYTES + Long.BYTES;

    /**
     * An ordered change or renewal that ends the epoch.
     *
     * @param nextEpoch the code of the epoch that follows
     * @param at the last position of the epoch
     */
    public record End(long nextEpoch, SequenceNumber at, Bytes configuration) {}

    /**
     * Everything but the sessions.
     *
     * @param timeMillis the agreed time; never negative
     * @param rejoins for each replica, by its number, where an epoch last ended for its REJOIN
     * @param protocol the state that the protocol adds; empty if there is none
     */
    public record Head(
            long timeMillis,
            Optional<End> end,
            NavigableMap<Integer, SequenceNumber> rejoins,
            Bytes protocol,
            Retention retention) {
        public Head {
            rejoins = Collections.unmodifiableNavigableMap(new TreeMap<>(rejoins));
        }

        public Head(long timeMillis, Optional<End> end, NavigableMap<Integer, SequenceNumber> rejoins, Bytes protocol) {
            this(timeMillis, end, rejoins, protocol, Retention.NONE);
        }
    }

    /** Everything but the results. */
    private final Bytes table;

    private final List<KeptResults.OfClient> results;

    Bookkeeping(Bytes table, List<KeptResults.OfClient> results) {
        this.table = table;
        this.results = List.copyOf(results);
    }

    /** Freezes the bookkeeping. To be called when every scheduled request is complete. */
    public static Bookkeeping of(Head head, SessionTable sessions) {
        return sessions.freeze(encode(head));
    }

    private static Bytes encode(Head head) {
        int endBytes = head.end()
                .map(end -> 2 * Long.BYTES + Integer.BYTES + end.configuration().length())
                .orElse(0);
        int rejoins = head.rejoins().size();
        byte[] retention = head.retention().encode();
        ByteBuffer out = ByteBuffer.allocate(Long.BYTES
                + endBytes
                + Integer.BYTES
                + rejoins * REJOIN_BYTES
                + head.protocol().length()
                + retention.length);
        out.putLong(head.end().isPresent() ? ~head.timeMillis() : head.timeMillis());
        head.end()
                .ifPresent(end -> out.putLong(end.nextEpoch())
                        .putLong(end.at().value())
                        .putInt(end.configuration().length())
                        .put(end.configuration().unsafeBuffer()));
        out.putInt(head.protocol().isEmpty() ? rejoins : ~rejoins);
        head.rejoins()
                .forEach((number, at) -> out.putInt(number)
                        .put(new byte[RESERVED_BYTES])
                        .putLong(at.value())
                        .putInt(0));
        return Bytes.wrap(out.put(head.protocol().unsafeBuffer()).put(retention).array());
    }

    /** Reads the head of a state that this replica has written, or that a quorum vouches for. */
    public static Head headOf(StateImage state) {
        return readHead(state.bookkeeping().unsafeBuffer());
    }

    /** Reads the head of a state as {@link #headOf} does, and replaces the content of {@code sessions} by the sessions of that state. */
    public static Head restore(StateImage state, SessionTable sessions) {
        ByteBuffer in = state.bookkeeping().unsafeBuffer();
        Head head = readHead(in);
        sessions.decode(Bytes.read(in, in.remaining()), state.largeResults());
        return head;
    }

    private static Head readHead(ByteBuffer in) {
        long time = in.getLong();
        Optional<End> end = time < 0
                ? Optional.of(new End(in.getLong(), new SequenceNumber(in.getLong()), Bytes.read(in, in.getInt())))
                : Optional.empty();
        int count = in.getInt();
        NavigableMap<Integer, SequenceNumber> rejoins = new TreeMap<>();
        for (int left = count < 0 ? ~count : count; left > 0; left--) {
            int number = in.getInt();
            skip(in, RESERVED_BYTES);
            rejoins.put(number, new SequenceNumber(in.getLong()));
            skip(in, in.getInt());
        }
        return new Head(
                time < 0 ? ~time : time,
                end,
                rejoins,
                count < 0 ? takeProtocolState(in) : Bytes.EMPTY,
                Retention.read(in));
    }

    /** The section has no length, and the protocol that reads a state need not be the one that wrote it. */
    private static Bytes takeProtocolState(ByteBuffer in) {
        ByteBuffer ahead = in.duplicate();
        skip(ahead, Long.BYTES);
        for (int left = ahead.getInt(); left > 0; left--) {
            skip(ahead, Integer.BYTES + 3 * Long.BYTES);
            skip(ahead, ahead.getInt());
        }
        return Bytes.read(in, ahead.position() - in.position());
    }

    private static void skip(ByteBuffer in, int length) {
        in.position(in.position() + length);
    }

    /** One that consists of these bytes. */
    public static Bookkeeping of(Bytes table) {
        return new Bookkeeping(table, List.of());
    }

    /** The length of what {@link #writeTable} writes. */
    int tableLength() {
        return table.length()
                + results.stream().mapToInt(KeptResults.OfClient::encodedLength).sum();
    }

    /** Writes everything except the values of large results, which are only listed. */
    void writeTable(DataOutputStream out) throws IOException {
        out.write(table.unsafeArray());
        for (KeptResults.OfClient client : results) {
            client.encode(out);
        }
    }

    /** The large results, in the order in which the table names them. */
    List<SnapshotPart> largeResults() {
        return results.stream().flatMap(client -> client.large().stream()).toList();
    }
}
