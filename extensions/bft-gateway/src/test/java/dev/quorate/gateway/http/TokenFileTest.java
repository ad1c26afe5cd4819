package dev.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ConfigException;
import dev.quorate.crypto.files.DurableWrite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenFileTest {
    private static final String TOKEN = "3f9c1b7e5a0d48c2b6e19f7a4d03c58e";

    @TempDir
    private Path directory;

    private List<String> read(String text) throws IOException {
        Path file = directory.resolve("gateway.token");
        DurableWrite.FOLDER_SECRET.create(file, text.getBytes(StandardCharsets.UTF_8));
        return Guard.read(file);
    }

    @Test
    void aCommentIsNoToken() throws IOException {
        assertThat(read("# The shop\n" + TOKEN + " read-only # Ann's\n\n  #" + TOKEN + "\n"))
                .containsExactly(TOKEN + " read-only");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "----------------------------------------",
                "-=-=-=-=-=-=-=-=-=-=-=-=-=-=-=-=-=-=-=-=",
                "===========Production2027===============",
                "production-token-for-the-billing-service",
                "REPLACE_WITH_YOUR_OWN_TOKEN_BEFORE_2028",
                "ReplaceThisWithYourOwnSecretToken",
                "1234567890123456789012345678901234567890",
                "0123456789abcdef0123456789abcdef",
                "0123401234012340123401234012340123401234"
            })
    void aLineThatCannotBeRandomIsRefused(String line) {
        assertThatThrownBy(() -> read(TOKEN + "\n" + line + "\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("Begin a comment with #");
    }

    @Test
    void theUsualKindsOfRandomTokensPass() throws IOException {
        Random random = new Random(1);
        List<String> tokens = IntStream.range(0, 300)
                .boxed()
                .flatMap(_ -> {
                    byte[] bytes = new byte[24];
                    random.nextBytes(bytes);
                    return Stream.of(
                            HexFormat.of().formatHex(bytes, 0, 16),
                            Base64.getEncoder().encodeToString(bytes),
                            Base64.getUrlEncoder().encodeToString(bytes),
                            UUID.nameUUIDFromBytes(bytes).toString());
                })
                .toList();

        assertThat(read(String.join("\n", tokens))).isEqualTo(tokens);
    }
}
