package dev.quorate.core.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentsTest {
    private static final Path COUNTERS = Path.of("/proc/thread-self/io");

    @Test
    void aSegmentIsFilledInPiecesOfAtMost64KiB(@TempDir Path directory) throws IOException {
        assumeTrue(Files.isReadable(COUNTERS), "needs Linux's counters of writes");
        long before = writes();

        new Segments(new DirectoryDisk(directory), Bytes.wrap(new byte[Layout.SALT_BYTES]), 1 << 20)
                .make(1, 0, List.of(), List.of(), 0);

        assertThat(writes() - before).isGreaterThanOrEqualTo(16);
    }

    private static long writes() throws IOException {
        return Long.parseLong(Files.readString(COUNTERS).replaceAll("(?s).*syscw: (\\d+).*", "$1"));
    }
}
