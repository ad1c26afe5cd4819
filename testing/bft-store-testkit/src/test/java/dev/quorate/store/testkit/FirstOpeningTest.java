package dev.quorate.store.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.FileStoreSettings;
import dev.quorate.simulator.disk.SimulatedDisk;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class FirstOpeningTest {
    private static final int SEGMENT_BYTES = 1 << 20;

    @Test
    void aNewStoreNeedsRoomForOneSegmentNotTwo() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(0);
        disk.faults().setCapacity(SEGMENT_BYTES + SEGMENT_BYTES / 4);

        FileStore.on(disk, new FileStoreSettings(Durability.SYNC, SEGMENT_BYTES))
                .open(Samples.OWNER)
                .store()
                .close();

        assertThat(disk.used()).isGreaterThanOrEqualTo(SEGMENT_BYTES);
    }
}
