package dev.quorate.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a stopped store still yields after its log has ceased to count. */
class LogSalvageTest {
    private static final StoreOwner OWNER = new StoreOwner(Bytes.wrap(new byte[16]), new ReplicaId(0));

    @TempDir
    private Path directory;

    @BeforeEach
    void writeThreeRecords() throws IOException {
        try (ReplicaStore store = open()) {
            for (int at = 1; at <= 3; at++) {
                store.append(List.of(record(at)));
            }
        }
    }

    @Test
    void recordsBeyondADamagedOneAreRead() throws IOException {
        Path segment = directory.resolve(Layout.segment(1));
        byte[] content = Files.readAllBytes(segment);
        content[new String(content, StandardCharsets.ISO_8859_1).indexOf("record 2")] ^= 1;
        content[0] ^= 1;
        Files.write(segment, content);

        assertThat(records()).containsExactly(record(1), record(3));
    }

    @Test
    void recordsAreReadWithoutTheIdentityAndTheMark() throws IOException {
        Files.delete(directory.resolve(Layout.IDENTITY));
        Files.delete(directory.resolve(Layout.MARK));

        assertThat(records()).containsExactly(record(1), record(2), record(3));
    }

    @Test
    void recordsOutliveEveryStartOverUntilTheFirstCheckpointAfterTheRejoin() throws IOException {
        for (int at = 4; at <= 5; at++) {
            try (ReplicaStore store = open()) {
                store.startOver();
                store.append(List.of(record(at)));
                store.discardBelow(new SequenceNumber(at));
            }
        }
        assertThat(records()).containsExactly(record(1), record(2), record(3), record(4), record(5));

        OpenedStore opened = FileStore.in(directory).open(OWNER);
        try (ReplicaStore store = opened.store()) {
            assertThat(opened.recovered().records()).as("those of the replica").containsExactly(record(5));
            store.endRejoin();
            store.discardBelow(new SequenceNumber(6));
        }
        assertThat(directory.resolve(Layout.LOST_LOG)).doesNotExist();
    }

    private ReplicaStore open() throws IOException {
        return FileStore.in(directory).open(OWNER).store();
    }

    private List<LogEntry.Logged> records() throws IOException {
        try (StoppedStore store = StoppedStore.open(new DirectoryDisk(directory))) {
            return store.contents().records();
        }
    }

    private static LogEntry.Logged record(int at) {
        return new LogEntry.Logged(
                new SequenceNumber(at), Bytes.wrap(("record " + at).getBytes(StandardCharsets.US_ASCII)));
    }
}
