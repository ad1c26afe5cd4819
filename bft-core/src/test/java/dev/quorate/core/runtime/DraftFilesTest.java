package dev.quorate.core.runtime;

import static dev.quorate.core.runtime.RealUsigs.certify;
import static dev.quorate.core.runtime.RealUsigs.drafts;
import static dev.quorate.core.runtime.RealUsigs.recovered;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Earlier releases kept drafts in two files beside the USIG. The first start moves what it needs into the log. */
class DraftFilesTest {
    @TempDir
    private Path directory;

    @Test
    void theMessagesOfAKilledReplicaComeBackAndTheFilesGo() throws IOException {
        RealUsigs cluster = new RealUsigs(directory, "synced");
        Path first = cluster.usigDirectory(0).resolve("drafts-0");
        Path second = cluster.usigDirectory(0).resolve("drafts-1");
        List<Bytes> sent;
        try (ReplicaLifecycle replica = cluster.open()) {
            // The limits may have been lowered since a long draft was written.
            append(first, List.of(Bytes.wrap(new byte[cluster.config.maxMessageBytes() + 1])));
            append(first, drafts(replica, 1, 2));
            append(second, drafts(replica, 3, 4));
            sent = certify(replica, 1, 3);
        }
        Files.write(first, new byte[] {0x7f, 0, 0, 0, 0, 0, 0, 0}, StandardOpenOption.APPEND);
        Files.write(second, new byte[] {0, 0, 1, 0, 7, 7}, StandardOpenOption.APPEND);

        for (int restart = 0; restart < 2; restart++) {
            try (ReplicaLifecycle replica = cluster.open()) {
                assertThat(recovered(replica)).isEqualTo(sent);
            }
            assertThat(first).doesNotExist();
            assertThat(second).doesNotExist();
        }
    }

    private static void append(Path file, List<Bytes> drafts) throws IOException {
        for (Bytes draft : drafts) {
            CRC32C checksum = new CRC32C();
            checksum.update(draft.toArray());
            ByteBuffer record = ByteBuffer.allocate(8 + draft.length())
                    .putInt(draft.length())
                    .putInt((int) checksum.getValue())
                    .put(draft.toArray());
            Files.write(file, record.array(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }
}
