package dev.quorate.usig.software;

/** Where the records of a {@link RecordRing} are in each of its two copies. */
enum RecordPlaces {
    /** One after the other, the same in both copies: what version 1 of the format had. */
    DENSE(1) {
        @Override
        int copyBytes(int slots) {
            return wholeBlocks(slots * RecordRing.RECORD_BYTES);
        }

        @Override
        int position(int copy, int slot, int slots) {
            return slot * RecordRing.RECORD_BYTES;
        }
    },
    /**
     * Like a square that is written by rows in the first copy and by columns in the second, with a block for each row and
     * each column. A torn write may spoil a block of each copy, and these two have one record in common: the one that was
     * being written.
     */
    CROSSED(2) {
        @Override
        int copyBytes(int slots) {
            return side(slots) * BLOCK_BYTES;
        }

        @Override
        int position(int copy, int slot, int slots) {
            int row = slot / side(slots);
            int column = slot % side(slots);
            return copy == 0
                    ? row * BLOCK_BYTES + column * RecordRing.RECORD_BYTES
                    : column * BLOCK_BYTES + row * RecordRing.RECORD_BYTES;
        }

        private int side(int slots) {
            return (int) Math.ceil(Math.sqrt(slots));
        }
    };

    /** What a torn write may spoil as a whole: the largest sector of a disk. */
    static final int BLOCK_BYTES = 4096;

    private final int version;

    RecordPlaces(int version) {
        this.version = version;
    }

    /** The version of a state file's format that has them. */
    int version() {
        return version;
    }

    /** The length of one copy. */
    abstract int copyBytes(int slots);

    /** Where in a copy, 0 or 1, a slot begins. */
    abstract int position(int copy, int slot, int slots);

    private static int wholeBlocks(int bytes) {
        return Math.ceilDiv(bytes, BLOCK_BYTES) * BLOCK_BYTES;
    }
}
