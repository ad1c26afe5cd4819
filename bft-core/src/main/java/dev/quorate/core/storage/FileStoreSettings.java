package dev.quorate.core.storage;

/**
 * The settings of a {@link FileStore}.
 *
 * @param segmentBytes the size of a log segment, from {@value #MIN_SEGMENT_BYTES} to {@value #MAX_SEGMENT_BYTES}; may change each
 *     time the store is opened
 */
public record FileStoreSettings(Durability durability, int segmentBytes) {
    public static final int MIN_SEGMENT_BYTES = 16 << 10;
    public static final int MAX_SEGMENT_BYTES = 256 << 20;

    public FileStoreSettings {
        if (segmentBytes < MIN_SEGMENT_BYTES || segmentBytes > MAX_SEGMENT_BYTES) {
            throw new IllegalArgumentException("segments of " + segmentBytes + " bytes: from " + MIN_SEGMENT_BYTES
                    + " to " + MAX_SEGMENT_BYTES + " are possible");
        }
    }

    /** Returns settings with the given durability and 16 MiB segments. */
    public static FileStoreSettings of(Durability durability) {
        return new FileStoreSettings(durability, 16 << 20);
    }
}
