package dev.quorate.core.storage;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.storage.disk.Disk;
import dev.quorate.core.storage.disk.DiskFile;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Whose store it is, in two copies. Written once, and anew by every {@link ReplicaStore#startOver}.
 *
 * @param salt random, part of every checksum of the log: an entry of another log is not one of this
 */
record IdentityFile(StoreOwner owner, Bytes salt) {
    private static final long MAGIC = 0x71756f7261746549L; // "quorateI"
    private static final int COPIES = 2;

    /** One with a salt of its own. */
    static IdentityFile of(StoreOwner owner, Disk disk) {
        byte[] salt = new byte[Layout.SALT_BYTES];
        disk.fillRandom(salt);
        return new IdentityFile(owner, Bytes.wrap(salt));
    }

    void write(Disk disk) throws IOException {
        Layout.replace(disk, Layout.IDENTITY, encode(), encode());
    }

    /** Writes the file again if one of its copies is unreadable, or missing: stores of earlier versions have only one. */
    void mend(Disk disk) throws IOException {
        if (copies(disk).size() < COPIES) {
            write(disk);
        }
    }

    /** Reads the file, which is there; empty if all of it is damaged. */
    static Optional<IdentityFile> read(Disk disk) throws IOException {
        return copies(disk).stream().findFirst();
    }

    /** Whether a copy that the file has is unreadable. */
    static boolean isDamaged(Disk disk) throws IOException {
        try (DiskFile file = disk.openToRead(Layout.IDENTITY)) {
            return (long) copies(disk).size() * Layout.BLOCK_BYTES < file.size();
        }
    }

    private static List<IdentityFile> copies(Disk disk) throws IOException {
        List<IdentityFile> copies = new ArrayList<>();
        try (DiskFile file = disk.openToRead(Layout.IDENTITY)) {
            for (int copy = 0; copy < COPIES; copy++) {
                decode(Layout.readBlock(file, (long) copy * Layout.BLOCK_BYTES), disk)
                        .ifPresent(copies::add);
            }
        }
        return copies;
    }

    private ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(Layout.BLOCK_BYTES);
        out.putLong(MAGIC).putInt(Layout.VERSION).putInt(owner.replica().value());
        out.put(owner.cluster().toArray()).put(salt.toArray());
        return Layout.seal(out);
    }

    private static Optional<IdentityFile> decode(ByteBuffer in, Disk disk) throws StoreException {
        if (!Layout.isSealed(in, MAGIC)) {
            return Optional.empty();
        }
        int version = in.position(Long.BYTES).getInt();
        if (version != Layout.VERSION) {
            throw new StoreException(
                    StoreException.Reason.UNKNOWN_VERSION,
                    "the store in " + disk + " has version " + version
                            + " of the format, and this program knows version " + Layout.VERSION
                            + ": use the program that wrote it");
        }
        int replica = in.getInt();
        Bytes cluster = Bytes.read(in, StoreOwner.CLUSTER_ID_BYTES);
        Bytes salt = Bytes.read(in, Layout.SALT_BYTES);
        return replica < 0
                ? Optional.empty()
                : Optional.of(new IdentityFile(new StoreOwner(cluster, new ReplicaId(replica)), salt));
    }
}
