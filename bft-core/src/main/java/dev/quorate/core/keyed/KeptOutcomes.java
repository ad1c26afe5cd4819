package dev.quorate.core.keyed;

import dev.quorate.core.ClientId;
import dev.quorate.core.StateMap;
import dev.quorate.core.map.Totals;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * The outcomes of keyed calls, in a service's map. All keys begin with a prefix that the service leaves alone.
 *
 * <pre>
 * prefix, 0                           the number and the bytes of all these entries, this one included (8 each)
 * prefix, 1, client (4)               what the client's outcomes weigh (8)
 * prefix, 2, client, key, piece (4)   a {@link KeptOutcome}, in pieces that fit into a value
 * prefix, 3, time (8), client, key    what that outcome weighs (8). The oldest comes first
 * prefix, 4                           from level 4 on: the two numbers of the {@link Clock} (8 each)
 * </pre>
 *
 * <p>The time in a key is the agreed time in milliseconds, less what the clock had skipped by then.
 */
public record KeptOutcomes(StateMap map, Bytes prefix) {
    private static final int TOTALS = 0;
    private static final int USE = 1;
    private static final int PIECE = 2;
    private static final int AGE = 3;
    private static final int CLOCK = 4;

    /** About what the entries of an outcome take beside it. */
    private static final int OVERHEAD_BYTES = 128;

    private static final int ID_BYTES = Integer.BYTES + Digest.LENGTH;

    /** Names one key of one client. */
    public static Bytes id(ClientId client, Bytes key) {
        return Bytes.wrap(ByteBuffer.allocate(ID_BYTES)
                .putInt(client.value())
                .put(key.unsafeBuffer())
                .array());
    }

    public Optional<KeptOutcome> find(Bytes id) {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        pieces(id).forEach(piece -> whole.writeBytes(piece.value().unsafeArray()));
        return whole.size() == 0 ? Optional.empty() : Optional.of(KeptOutcome.decode(Bytes.wrap(whole.toByteArray())));
    }

    private Iterable<StateMap.Entry> pieces(Bytes id) {
        return map.range(key(PIECE, id, number(0)), Optional.of(key(PIECE, id, number(Integer.MAX_VALUE))));
    }

    /** What the outcomes of the client of this id weigh. */
    public long usedBytes(Bytes id) {
        return map.get(useKey(id)).map(used -> used.unsafeBuffer().getLong()).orElse(0L);
    }

    public void add(Bytes id, Instant time, KeptOutcome outcome) {
        byte[] content = outcome.encode();
        counted(() -> {
            for (int from = 0; from < content.length; from += StateMap.MAX_VALUE_BYTES) {
                map.put(
                        key(PIECE, id, number(from / StateMap.MAX_VALUE_BYTES)),
                        Bytes.wrap(content, from, Math.min(StateMap.MAX_VALUE_BYTES, content.length - from)));
            }
            // Without the digest of writes, so that a quota lasts as long at every level.
            long weight = (long) content.length - outcome.bytesOfWrites() + OVERHEAD_BYTES;
            map.put(key(AGE, longs(onClock(time)), id), longs(weight));
            map.put(useKey(id), longs(usedBytes(id) + weight));
        });
    }

    /** Removes the oldest outcomes from before this time, of any client, as long as {@code goesOn} accepts the number removed. */
    public void removeBefore(Instant time, IntPredicate goesOn) {
        Iterator<StateMap.Entry> oldest = map.range(
                        key(AGE, longs(0)), Optional.of(key(AGE, longs(Math.max(0, onClock(time))))))
                .iterator();
        if (oldest.hasNext()) {
            counted(() -> {
                for (int removed = 0; goesOn.test(removed) && oldest.hasNext(); removed++) {
                    remove(oldest.next());
                }
            });
        }
    }

    private void remove(StateMap.Entry age) {
        Bytes id = age.key().last(ID_BYTES);
        pieces(id).forEach(piece -> map.delete(piece.key()));
        map.delete(age.key());
        long used = usedBytes(id) - age.value().unsafeBuffer().getLong();
        if (used == 0) {
            map.delete(useKey(id));
        } else {
            map.put(useKey(id), longs(used));
        }
    }

    /**
     * Ages the outcomes. It skips most of a long pause between two calls, because nobody may have been able to retry a call then.
     *
     * @param writtenMillis the agreed time at which it was written
     * @param skippedMillis how much agreed time it has skipped in all
     */
    public record Clock(long writtenMillis, long skippedMillis) {
        /** So that few calls have to write it. */
        private static final int WRITES_IN_PAUSE = 60;

        public boolean isDue(Instant now, long longestPauseMillis) {
            return now.toEpochMilli() - writtenMillis > longestPauseMillis / WRITES_IN_PAUSE;
        }
    }

    public Optional<Clock> clock() {
        return map.get(key(CLOCK)).map(Bytes::unsafeBuffer).map(in -> new Clock(in.getLong(), in.getLong()));
    }

    /** A new clock goes on from the newest outcome of level 3. */
    public void advanceClock(Instant time, long longestPauseMillis) {
        long now = time.toEpochMilli();
        Clock before = clock().orElseGet(() -> new Clock(newestMillis().orElse(now), 0));
        long skipped = Math.max(0, now - before.writtenMillis() - longestPauseMillis);
        counted(() -> map.put(key(CLOCK), longs(now, before.skippedMillis() + skipped)));
    }

    private Optional<Long> newestMillis() {
        Iterator<StateMap.Entry> newest =
                map.descending(key(AGE), Optional.of(key(AGE + 1))).iterator();
        return newest.hasNext()
                ? Optional.of(newest.next()
                        .key()
                        .last(Long.BYTES + ID_BYTES)
                        .unsafeBuffer()
                        .getLong())
                : Optional.empty();
    }

    private long onClock(Instant time) {
        return time.toEpochMilli() - clock().map(Clock::skippedMillis).orElse(0L);
    }

    /** Makes writes, and adds them to the totals. */
    private void counted(Runnable writes) {
        Totals before = totals();
        long entries = map.size();
        long bytes = map.bytes();
        if (before.entries() == 0) {
            map.put(key(TOTALS), longs(0, 0));
        }
        writes.run();
        map.put(key(TOTALS), longs(before.entries() + map.size() - entries, before.bytes() + map.bytes() - bytes));
    }

    public Totals totals() {
        return map.get(key(TOTALS))
                .map(Bytes::unsafeBuffer)
                .map(in -> new Totals(in.getLong(), in.getLong()))
                .orElse(Totals.NONE);
    }

    private Bytes useKey(Bytes id) {
        return key(USE, number(id.unsafeBuffer().getInt()));
    }

    private Bytes key(int kind, Bytes... parts) {
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        key.writeBytes(prefix.unsafeArray());
        key.write(kind);
        for (Bytes part : parts) {
            key.writeBytes(part.unsafeArray());
        }
        return Bytes.wrap(key.toByteArray());
    }

    private static Bytes number(int value) {
        return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
    }

    private static Bytes longs(long... values) {
        ByteBuffer out = ByteBuffer.allocate(values.length * Long.BYTES);
        Arrays.stream(values).forEach(out::putLong);
        return Bytes.wrap(out.array());
    }
}
