package dev.quorate.crypto.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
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
                .isInstanceOf(UserFiles.RefusedException.class)
                .hasMessageContainingAll(file.toString(), "UTF-8");
    }

    @Test
    void noMoreIsReadThanAllowed() throws Exception {
        Files.writeString(file, "12345");
        assertThat(TextFiles.read(file, 5)).isEqualTo("12345");
        assertThatThrownBy(() -> TextFiles.read(file, 4))
                .isInstanceOf(UserFiles.RefusedException.class)
                .hasMessageContainingAll(file.toString(), "too large", "4 bytes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aStreamLosesItsByteOrderMark(String encoding) throws IOException {
        byte[] script = "\uFEFFfirst\r\nsecond".getBytes(Charset.forName(encoding));

        assertThat(new BufferedReader(TextFiles.reader(new ByteArrayInputStream(script))).lines())
                .containsExactly("first", "second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aMailIsReadDespiteAMalformedByte(String encoding) {
        byte[] clean = "\uFEFFca\u00ADrd\u00A01".getBytes(Charset.forName(encoding));
        byte[] mail = Arrays.copyOf(clean, clean.length + 1);
        mail[clean.length] = (byte) 0xF6;

        assertThat(TextFiles.pasted(mail)).isEqualTo("card 1\uFFFD");
        assertThat(TextFiles.pasted(new byte[0])).isEmpty();
    }

    @Test
    void aDirectoryIsNamed() {
        assertThatThrownBy(() -> TextFiles.read(directory, 100))
                .hasMessageContainingAll(directory.toString(), "is a directory");
    }

    @Test
    void aFileThatTheHeapCannotHoldIsRefusedUnread() throws IOException {
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(UserFiles.HEAP_SHARE_BYTES + 1L);
        }

        assertThatThrownBy(() -> TextFiles.read(file, Integer.MAX_VALUE))
                .hasMessageContainingAll(file.toString(), "too large", "-Xmx");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aPipeIsReadLikeAFile() throws Exception {
        assertThat(new ProcessBuilder("mkfifo", file.toString()).start().waitFor())
                .isZero();
        Process writer = new ProcessBuilder("sh", "-c", "echo piped >\"$0\"", file.toString()).start();

        assertThat(TextFiles.read(file, 100)).isEqualTo("piped\n");
        assertThat(writer.waitFor()).isZero();
    }
}
