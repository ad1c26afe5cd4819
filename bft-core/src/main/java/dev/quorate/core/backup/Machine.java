package dev.quorate.core.backup;

import dev.quorate.core.smr.Effect;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.core.storage.disk.Disk;
import java.nio.file.Path;

/** What backups of stores, recoveries and restores use of the machine on which they run. The simulator substitutes its own. */
public interface Machine {
    Machine LOCAL = new Machine() {};

    /** The disk with the store in this directory, for reading. */
    default Disk disk(Path directory) {
        return new DirectoryDisk(directory);
    }

    /** The store in this directory. */
    default StoreProvider store(Path directory) {
        return FileStore.in(directory);
    }

    default long wallClockMillis() {
        return System.currentTimeMillis();
    }

    /** A replay of the log is about to carry out this effect of a batch. */
    default void replays(Effect effect) {}
}
