package dev.quorate.operator.inspect;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExportFileTest {
    @Test
    void linesInAFileThatWasRotatedDoNotCountAsExported(@TempDir Path folder) throws IOException {
        Path path = folder.resolve("export");
        try (ExportFile file = new ExportFile(path)) {
            file.append(Map.of("cluster", "00"));
            Files.move(path, folder.resolve("export.1"));
            Files.createFile(path);

            assertThatThrownBy(file::flush).hasMessageContainingAll(path.toString(), "moved or replaced", "again");
        }
    }
}
