package dev.quorate.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFilesTest {
    private static final String TEXT = "größe: 1\n";

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void nameTheFile() {
        file = directory.resolve("a.txt");
    }

    /** Notepad writes the mark in all of these; PowerShell's {@code >} writes UTF-16. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkSaysWhichEncodingItIs(String encoding) throws Exception {
        Files.write(file, ("\uFEFF" + TEXT).getBytes(Charset.forName(encoding)));
        assertThat(TextFiles.read(file, 100)).isEqualTo(TEXT);
    }

    @Test
    void withoutAMarkItIsUtf8() throws Exception {
        Files.writeString(file, TEXT);
        assertThat(TextFiles.read(file, 100)).isEqualTo(TEXT);
        Files.writeString(file, "a:\u00A01");
        assertThat(TextFiles.read(file, 100)).isEqualTo("a:\u00A01");
        assertThat(TextFiles.readWithPlainSpaces(file, 100)).isEqualTo("a: 1");
        Files.writeString(file, "");
        assertThat(TextFiles.read(file, 100)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-16LE", "UTF-16BE"})
    void anyOtherEncodingIsRefused(String encoding) throws Exception {
        Files.write(file, TEXT.getBytes(Charset.forName(encoding)));
        assertThatThrownBy(() -> TextFiles.read(file, 100))
                .isInstanceOf(TextFiles.NotTextException.class)
                .hasMessageContainingAll(file.toString(), "UTF-8");
    }

    @Test
    void noMoreIsReadThanAllowed() throws Exception {
        Files.writeString(file, "12345");
        assertThat(TextFiles.read(file, 5)).isEqualTo("12345");
        assertThatThrownBy(() -> TextFiles.read(file, 4))
                .isInstanceOf(TextFiles.NotTextException.class)
                .hasMessageContainingAll(file.toString(), "too large", "4 bytes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aStreamLosesItsByteOrderMark(String encoding) throws IOException {
        byte[] script = "\uFEFFfirst\r\nsecond".getBytes(Charset.forName(encoding));

        assertThat(TextFiles.reader(new ByteArrayInputStream(script)).lines()).containsExactly("first", "second");
        assertThat(TextFiles.reader(new ByteArrayInputStream(new byte[] {'a'})).lines())
                .containsExactly("a");
        assertThat(TextFiles.reader(InputStream.nullInputStream()).lines()).isEmpty();
    }
}
