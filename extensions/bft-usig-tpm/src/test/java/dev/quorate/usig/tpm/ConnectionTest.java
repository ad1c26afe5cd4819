package dev.quorate.usig.tpm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers that swtpm never gives, from a socket of the test's own. */
class ConnectionTest {
    private static final String RETRY = "80010000000a00000922";
    private static final String INCREMENTED = "80020000001300000000" + "00000000" + "0000010000";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "8001, closed the connection",
        "80010000000c00000000, closed the connection",
        "80017fffffff00000000, not that of a TPM",
        "8001ffffffff00000000, not that of a TPM",
        "80010000000a0000000000, not that of a TPM",
        "80010000000a00000000, wrong tag",
        "80020000000e000000007fffffff, cut off",
        "80020000000e00000000ffffffff, cut off",
        "8002000000140000000000000000000001000000, too long",
        "8002000000140000000000000001000000010000, too long",
        "80010000000a00000100, tpm2_startup",
        "80010000000a00000920, maxUisPerSecond",
        "80010000000a00000185, hierarchy is disabled"
    })
    void aBadAnswerIsExplained(String answer, String message) throws IOException {
        try (ServerSocketChannel server = listen();
                Tpm tpm = new Tpm(socket(), ChannelConnection.open(socket()), Duration.ZERO);
                SocketChannel accepted = server.accept()) {
            accepted.write(ByteBuffer.wrap(HexFormat.of().parseHex(answer)));
            accepted.shutdownOutput();

            assertThatThrownBy(() -> Commands.nvIncrement(tpm, Installer.FIRST_INDEX))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(socket().toString(), message);
        }
    }

    @Test
    void aSilentTpmIsGivenUp() throws IOException {
        ServerSocketChannel server = listen();
        try (server) {
            assertThatThrownBy(() -> ChannelConnection.open(socket(), Duration.ofMillis(50))
                            .transmit(new byte[10]))
                    .hasMessageContaining("did not answer within 50 ms");
        }
    }

    @Test
    void aCommandIsRepeatedOnlyIfItWasNotExecuted() throws IOException {
        Deque<String> answers = new ArrayDeque<>(List.of(RETRY, RETRY, INCREMENTED, "", INCREMENTED));
        Connection scripted = new Connection() {
            @Override
            public byte[] transmit(byte[] command) throws IOException {
                String answer = answers.remove();
                if (answer.isEmpty()) {
                    throw new IOException("lost");
                }
                return HexFormat.of().parseHex(answer);
            }

            @Override
            public boolean isExclusive() {
                return false;
            }

            @Override
            public void close() {
                // It holds nothing.
            }
        };
        try (Tpm tpm = new Tpm(socket(), scripted, Duration.ofMinutes(1))) {
            Commands.nvIncrement(tpm, Installer.FIRST_INDEX);
            assertThatThrownBy(() -> Commands.nvIncrement(tpm, Installer.FIRST_INDEX))
                    .hasMessage("lost");
        }
        assertThat(answers).containsExactly(INCREMENTED);
    }

    @Test
    void anOrdinaryFileIsNotWrittenTo() throws IOException {
        Path file = Files.writeString(folder.resolve("notes"), "keep");
        assertThatThrownBy(() -> ChannelConnection.open(file)).hasMessageContaining("neither a character device nor");
        assertThat(file).hasContent("keep");
    }

    /** Root may open any file, so the test supplies the exception. */
    @Test
    void aForbiddenDeviceNamesTheGroup() {
        assertThat(ChannelConnection.unreachable(socket(), new AccessDeniedException(socket().toString())))
                .hasMessageContaining("usermod -aG tss");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "one\ntwo", "a\0b"})
    void aDeviceFileWithoutOnePathIsExplained(String content) throws IOException {
        Path file = Files.writeString(folder.resolve(DeviceFile.NAME), content);
        assertThatThrownBy(() -> DeviceFile.read(folder))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(file.toString());
    }

    private Path socket() {
        return folder.resolve("socket");
    }

    private ServerSocketChannel listen() throws IOException {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket()));
    }
}
