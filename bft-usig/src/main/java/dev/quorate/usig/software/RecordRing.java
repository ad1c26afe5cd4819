package dev.quorate.usig.software;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigStateException.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records with consecutive numbers from 1, the newest ones kept, in a ring that is there twice.
 *
 * <p>A record that cannot be read has been cut off by a crash, or damaged later. The difference is that between "never
 * given out" and "given out and forgotten". Two copies at different places tell: a crash may cut off both, but only of
 * the one record that was being written, which is the next one ({@link RecordPlaces} keeps its neighbours apart). Damage at
 * one place leaves the other copy, from which it is repaired. Anything else is refused.
 */
final class RecordRing {
    static final int RECORD_BYTES = 64;
    private static final int CHECKED_BYTES = RECORD_BYTES - Integer.BYTES;
    private static final int COPIES = 2;

    private static final Logger LOG = LoggerFactory.getLogger(RecordRing.class);

    /**
     * @param number from 1, without gaps
     * @param mark at least 0; what the USIG's mode makes of it
     */
    record Entry(long number, long mark, Digest digest) {}

    private final Storage storage;
    private final long offset;
    private final int slots;
    private final RecordPlaces places;
    private final Bytes salt;

    RecordRing(Storage storage, long offset, int slots, RecordPlaces places, Bytes salt) {
        this.storage = storage;
        this.offset = offset;
        this.slots = slots;
        this.places = places;
        this.salt = salt;
    }

    /** The size of both copies, in bytes. */
    static int bytes(int slots, RecordPlaces places) {
        return COPIES * places.copyBytes(slots);
    }

    /** Writes the record whose turn it is, and returns when it survives a power failure. */
    void append(Entry entry) throws IOException {
        int slot = Math.floorMod(entry.number, slots);
        for (int copy = 0; copy < COPIES; copy++) {
            storage.write(offset + (long) copy * places.copyBytes(slots) + position(copy, slot), encode(entry));
        }
        storage.force();
    }

    private int position(int copy, int slot) {
        return places.position(copy, slot, slots);
    }

    /**
     * Reads all records, oldest first, and makes both copies of them equal and durable.
     *
     * @param where for error messages
     */
    List<Entry> recover(String where) throws IOException {
        if (slots == 0) {
            return List.of();
        }
        int length = places.copyBytes(slots);
        byte[][] copies = {storage.read(offset, length), storage.read(offset + length, length)};
        Entry[] newest = new Entry[slots];
        long last = 0;
        for (int slot = 0; slot < slots; slot++) {
            newest[slot] = newer(decode(copies, 0, slot), decode(copies, 1, slot));
            last = newest[slot] == null ? last : Math.max(last, newest[slot].number);
        }
        // The record being written when a crash came has taken the place of this one, which nobody needs any more.
        int next = Math.floorMod(last + 1, slots);
        for (int slot = 0; slot < slots; slot++) {
            long expected = last - Math.floorMod(last - slot, slots);
            boolean empty =
                    expected < 1 && newest[slot] == null && (isZero(copies, 0, slot) || isZero(copies, 1, slot));
            boolean there = expected >= 1 && newest[slot] != null && newest[slot].number == expected;
            if (slot != next && !empty && !there) {
                throw new UsigStateException(
                        Reason.CORRUPT,
                        where + " is damaged: both copies of record " + expected
                                + " are corrupt, and the newest record is " + last + ". " + StateFile.ADVICE);
            }
        }
        List<Entry> entries = consecutive(newest, last);
        repair(entries, copies, where);
        return entries;
    }

    private List<Entry> consecutive(Entry[] newest, long last) {
        List<Entry> entries = new ArrayList<>();
        for (long number = Math.max(1, last - slots + 1); number <= last; number++) {
            Entry entry = newest[Math.floorMod(number, slots)];
            if (entry != null && entry.number == number) {
                entries.add(entry);
            }
        }
        return entries;
    }

    /**
     * The last record is written again in any case: it may be in the system's cache only, after a process was killed
     * before its sync, or after a sync failed. One copy after the other, so that a crash spoils nothing in both.
     */
    private void repair(List<Entry> entries, byte[][] copies, String where) throws IOException {
        byte[] sound = image(entries);
        int last = entries.isEmpty() ? -1 : Math.floorMod(entries.getLast().number, slots);
        int restored = 0;
        for (int copy = 0; copy < COPIES; copy++) {
            int start = copy * places.copyBytes(slots);
            for (int slot = 0; slot < slots; slot++) {
                int from = position(copy, slot);
                byte[] record = Arrays.copyOfRange(sound, start + from, start + from + RECORD_BYTES);
                boolean equal = Arrays.equals(copies[copy], from, from + RECORD_BYTES, record, 0, RECORD_BYTES);
                restored += equal ? 0 : 1;
                if (!equal || slot == last) {
                    storage.write(offset + start + from, record);
                }
            }
            storage.force();
        }
        if (restored > 0) {
            LOG.warn(
                    "{}: restored {} records that were unreadable in one of the two copies. Check this machine's disk",
                    where,
                    restored);
        }
    }

    /** Both copies of a ring with these entries, for a new file. */
    byte[] image(List<Entry> entries) {
        byte[] image = new byte[bytes(slots, places)];
        for (Entry entry : entries) {
            for (int copy = 0; copy < COPIES; copy++) {
                int at = copy * places.copyBytes(slots) + position(copy, Math.floorMod(entry.number, slots));
                System.arraycopy(encode(entry), 0, image, at, RECORD_BYTES);
            }
        }
        return image;
    }

    private static Entry newer(Entry one, Entry other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return one.number >= other.number ? one : other;
    }

    private byte[] encode(Entry entry) {
        ByteBuffer out = ByteBuffer.allocate(RECORD_BYTES);
        out.putLong(entry.number).putLong(entry.mark).put(entry.digest.toArray());
        return out.putInt(CHECKED_BYTES, checksum(out.array(), 0)).array();
    }

    /** The record of that slot in one of the copies, or null if there is no valid one. */
    private Entry decode(byte[][] copies, int copy, int slot) {
        int from = position(copy, slot);
        ByteBuffer in = ByteBuffer.wrap(copies[copy], from, RECORD_BYTES);
        if (in.getInt(from + CHECKED_BYTES) != checksum(copies[copy], from)) {
            return null;
        }
        long number = in.getLong();
        long mark = in.getLong();
        byte[] digest = new byte[Digest.LENGTH];
        in.get(digest);
        boolean itsPlace = number >= 1 && Math.floorMod(number, slots) == slot;
        return itsPlace && mark >= 0 ? new Entry(number, mark, Digest.of(digest)) : null;
    }

    private int checksum(byte[] record, int from) {
        CRC32C crc = new CRC32C();
        crc.update(salt.unsafeArray());
        crc.update(record, from, CHECKED_BYTES);
        return (int) crc.getValue();
    }

    private boolean isZero(byte[][] copies, int copy, int slot) {
        int from = position(copy, slot);
        return Arrays.equals(copies[copy], from, from + RECORD_BYTES, new byte[RECORD_BYTES], 0, RECORD_BYTES);
    }
}
