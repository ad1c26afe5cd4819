package dev.quorate.operator.change;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangeFileTest {
    @Test
    void aRefusalNamesItsCause(@TempDir Path folder) throws IOException {
        ChangeFile change = new ChangeFile(Files.writeString(folder.resolve("change-1"), "a letter"));
        assertThatThrownBy(change::read).hasMessageContaining("is not a reconfiguration file");

        try (RandomAccessFile grown = new RandomAccessFile(change.path().toFile(), "rw")) {
            grown.setLength(ChangeFile.MAX_BYTES + 1L);
        }
        assertThatThrownBy(change::read).hasMessageContaining("is too large");
    }
}
