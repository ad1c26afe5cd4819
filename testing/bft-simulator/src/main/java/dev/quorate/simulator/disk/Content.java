package dev.quorate.simulator.disk;

import dev.quorate.simulator.kernel.Randomness;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;

/**
 * What is in a file: as its users see it, and as it is on the platter. Both sides differ in the sectors that were written
 * and not synced; or for which a sync failed, which leaves them as they are on either side and forgets about it.
 *
 * <p>Both sides share the sectors that are equal: a log is written once and looked at rarely, so that making room for it, or
 * syncing it, has to cost next to nothing.
 */
@SuppressWarnings("ReferenceEquality") // Unchanged sectors are shared.
final class Content {
    static final int SECTOR_BYTES = 512;

    private static final byte[] ZEROS = new byte[SECTOR_BYTES];
    private static final double WRITTEN_BACK_EARLY = 0.1;
    private static final double GARBAGE = 0.1;

    private final Randomness random;
    private final Side seen = new Side();
    private final Side durable = new Side();
    private final BitSet dirty = new BitSet();
    private boolean sizeIsDirty;

    /** The number of the process that has written last. */
    int lastWriter;

    /** One of the two sides. What is beyond its size is of no meaning. */
    private static final class Side {
        private byte[][] sectors = {ZEROS, ZEROS, ZEROS, ZEROS};
        private int size;

        private void resize(int bytes) {
            int needed = Math.ceilDiv(bytes, SECTOR_BYTES);
            if (needed > sectors.length) {
                int before = sectors.length;
                sectors = Arrays.copyOf(sectors, Math.max(needed, 2 * before));
                Arrays.fill(sectors, before, sectors.length, ZEROS);
            }
            size = bytes;
        }

        private byte[] sector(int number) {
            return number < sectors.length ? sectors[number] : ZEROS;
        }
    }

    Content(Randomness random) {
        this.random = random;
    }

    int size() {
        return seen.size;
    }

    /** A copy of the whole as it is seen. */
    byte[] toArray() {
        ByteBuffer all = ByteBuffer.allocate(seen.size);
        read(0, all);
        return all.array();
    }

    /** Fills {@code into}, which is not larger than what there is from {@code position} on. */
    void read(int position, ByteBuffer into) {
        int at = position;
        while (into.hasRemaining()) {
            int offset = at % SECTOR_BYTES;
            int count = Math.min(SECTOR_BYTES - offset, into.remaining());
            into.put(seen.sector(at / SECTOR_BYTES), offset, count);
            at += count;
        }
    }

    /** Writes the first {@code length} bytes that remain in {@code from}. */
    void write(int position, ByteBuffer from, int length) {
        int end = position + length;
        if (end > seen.size) {
            seen.resize(end);
            sizeIsDirty = true;
        }
        for (int at = position; at < end; ) {
            int sector = at / SECTOR_BYTES;
            if (dirty.get(sector) && random.chance(WRITTEN_BACK_EARLY)) {
                writeBack(sector);
            }
            dirty.set(sector);
            int offset = at % SECTOR_BYTES;
            int count = Math.min(SECTOR_BYTES - offset, end - at);
            put(sector, offset, from, count);
            at += count;
        }
    }

    private void put(int sector, int offset, ByteBuffer from, int count) {
        if (count == SECTOR_BYTES && startsWithZeros(from)) {
            seen.sectors[sector] = ZEROS;
            from.position(from.position() + count);
        } else {
            from.get(own(seen, sector, durable.sector(sector)), offset, count);
        }
    }

    private static boolean startsWithZeros(ByteBuffer from) {
        if (!from.hasArray()) {
            return false;
        }
        int start = from.arrayOffset() + from.position();
        return Arrays.equals(ZEROS, 0, SECTOR_BYTES, from.array(), start, start + SECTOR_BYTES);
    }

    /** A sector of one side that may be changed: one that the other side does not have. */
    private static byte[] own(Side side, int number, byte[] other) {
        byte[] sector = side.sectors[number];
        if (sector == ZEROS || sector == other) {
            sector = sector.clone();
            side.sectors[number] = sector;
        }
        return sector;
    }

    void truncate(int size) {
        if (size < seen.size) {
            int end = Math.ceilDiv(size, SECTOR_BYTES);
            if (size % SECTOR_BYTES != 0) {
                byte[] last = own(seen, size / SECTOR_BYTES, durable.sector(size / SECTOR_BYTES));
                Arrays.fill(last, size % SECTOR_BYTES, SECTOR_BYTES, (byte) 0);
            }
            Arrays.fill(seen.sectors, end, seen.sectors.length, ZEROS);
            seen.resize(size);
            sizeIsDirty = true;
            dirty.clear(end, Integer.MAX_VALUE);
        }
    }

    /** Changes one byte on both sides, as a disk does that rots. */
    void flip(int position, int bits) {
        int number = position / SECTOR_BYTES;
        boolean both = position < durable.size;
        boolean shared = seen.sector(number) == durable.sector(number);
        byte[] sector = own(seen, number, durable.sector(number));
        sector[position % SECTOR_BYTES] ^= (byte) bits;
        if (both && shared) {
            durable.sectors[number] = sector;
        } else if (both) {
            own(durable, number, sector)[position % SECTOR_BYTES] ^= (byte) bits;
        }
    }

    boolean isSynced() {
        return dirty.isEmpty() && !sizeIsDirty;
    }

    void sync() {
        if (sizeIsDirty) {
            cutTo(seen.size);
        }
        for (int sector = dirty.nextSetBit(0); sector >= 0; sector = dirty.nextSetBit(sector + 1)) {
            writeBack(sector);
        }
        dirty.clear();
        sizeIsDirty = false;
    }

    /** Some sectors get there; and nobody will try the others again. */
    void failToSync() {
        dirty.stream().filter(sector -> random.chance(0.5)).forEach(this::writeBack);
        dirty.clear();
    }

    void abandonWrites() {
        dirty.clear();
    }

    private void writeBack(int sector) {
        int end = Math.min((sector + 1) * SECTOR_BYTES, seen.size);
        if (end > durable.size) {
            durable.resize(end);
        }
        durable.sectors[sector] = seen.sectors[sector];
    }

    /** The power is gone: each sector has its old or its new content, or, rarely, none that makes sense. */
    void losePower(boolean tearing) {
        if (sizeIsDirty && random.chance(0.5)) {
            cutTo(seen.size);
        }
        dirty.stream().filter(sector -> sector * SECTOR_BYTES < durable.size).forEach(sector -> {
            if (random.chance(0.5)) {
                writeBack(sector);
                if (tearing && random.chance(GARBAGE)) {
                    spoil(sector);
                }
            }
        });
        dirty.clear();
        sizeIsDirty = false;
        seen.sectors = durable.sectors.clone();
        seen.size = durable.size;
    }

    /** The platter's side gets this size; what it had beyond that is gone. */
    private void cutTo(int size) {
        int before = durable.size;
        durable.resize(size);
        for (int at = size; at < before; at++) {
            own(durable, at / SECTOR_BYTES, seen.sector(at / SECTOR_BYTES))[at % SECTOR_BYTES] = 0;
        }
    }

    private void spoil(int sector) {
        int from = sector * SECTOR_BYTES;
        byte[] garbage = new byte[Math.min(SECTOR_BYTES, durable.size - from)];
        random.nextBytes(garbage);
        System.arraycopy(garbage, 0, own(durable, sector, seen.sector(sector)), 0, garbage.length);
    }
}
