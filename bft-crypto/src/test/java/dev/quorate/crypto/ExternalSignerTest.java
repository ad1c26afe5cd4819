package dev.quorate.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crypto.custody.ExternalSigner;
import dev.quorate.crypto.files.KeyFiles;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExternalSignerTest {
    private static final SignatureScheme SCHEME = SignatureScheme.named(SignatureScheme.DEFAULT);
    private static final byte[] MESSAGE = {1, 2, 3};
    private static final Duration LONG = Duration.ofMinutes(10);

    /** As commit b5afebb2 writes it. */
    private static final String SAMPLE = """
externalKey: ssh-agent:/run/quorate/agent#replica 1
publicKey: d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a
timeoutMillis: 3000
""";

    @TempDir
    private Path directory;

    private final Signer honest;

    ExternalSignerTest() throws InvalidKeyException {
        honest = SCHEME.signer(SCHEME.generate(new SecureRandom()));
    }

    private ExternalSigner signer(Duration timeout, UnaryOperator<byte[]> script) throws InvalidKeyException {
        return (ExternalSigner) SCHEME.signer(
                ScriptedCustodian.key(honest.publicKey(), timeout, script).asPrivateKey());
    }

    private PrivateKey read(String text) throws Exception {
        return KeyFiles.read(Files.writeString(directory.resolve("read.key"), text));
    }

    @Test
    void theSampleOpensWithoutItsSignerAlsoAsAnEditorSavesIt() throws Exception {
        PrivateKey key = read("\uFEFF" + SAMPLE.replace("\n", " \r\n\r\n"));
        KeyFiles.write(directory.resolve("copy.key"), key);

        assertThat(directory.resolve("copy.key")).hasContent(SAMPLE);
        assertThat(SCHEME.signer(key).publicKey().encoded().toHex()).startsWith("d75a9801");
        assertThat(SCHEME.sharedKey(key, honest.publicKey())).isEmpty();
    }

    @Test
    void mistakesAreNamed() {
        assertThatThrownBy(() -> read(SAMPLE.substring(0, 80))).hasMessageContainingAll("read.key", "three lines");
        assertThatThrownBy(() -> read(SAMPLE.replace("3000", "0"))).hasMessageContaining("timeoutMillis must be");
        assertThatThrownBy(() -> ExternalKey.find("/run/agent")).hasMessageContaining("PLUGIN:LOCATION");
        assertThatThrownBy(() -> ExternalKey.find("kms:key")).hasMessageContainingAll("no plug-in 'kms'", "ssh-agent");
        assertThatThrownBy(() -> ExternalKey.find("scripted:00")).hasMessageContaining("not an Ed25519 key");
    }

    @Test
    void aMemberRetriesUntilASignatureIsValid() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        ExternalSigner signer = signer(LONG, message -> switch (calls.incrementAndGet()) {
            case 1 -> {
                message[0]++;
                yield honest.sign(message);
            }
            case 2 -> null;
            case 3 -> throw new UnsatisfiedLinkError();
            default -> honest.sign(message);
        });

        assertThatThrownBy(() -> signer.sign(MESSAGE)).hasMessageContaining("its signature is invalid");
        assertThat(signer.failure()).isPresent();
        signer.retryWhile(() -> true);
        assertThat(signer.sign(MESSAGE)).isEqualTo(honest.sign(MESSAGE));
        assertThat(signer.failure()).isEmpty();
    }

    @Test
    void aPluginThatIgnoresInterruptsHoldsUpNeitherTheDeadlineNorAStop() throws Exception {
        CompletableFuture<byte[]> never = new CompletableFuture<>();
        ExternalSigner late = signer(Duration.ofMillis(1), message -> never.join());
        ExternalSigner stopped = signer(LONG, message -> never.join());
        stopped.retryWhile(() -> false);

        assertThatThrownBy(() -> late.sign(MESSAGE)).hasMessageContaining("no answer within 1 ms");
        assertThatThrownBy(() -> stopped.sign(MESSAGE)).hasMessageContaining("stopped waiting");
        assertThat(stopped.failure()).isEmpty();
        never.complete(MESSAGE);
    }

    @ParameterizedTest
    @CsvSource({
        "7fffffff, malformed",
        "ffffffff, malformed",
        "00000000, malformed",
        "000000090c7fffffff7fffffff, malformed",
        "000000090c00000001ffffffff, malformed",
        "0000000105, refused",
        "00, closed the connection"
    })
    void aBadAnswerOfAnAgentIsNamed(String answer, String problem) throws Exception {
        Path socket = directory.resolve("socket");
        try (ServerSocketChannel agent =
                ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket))) {
            FutureTask<ExternalKey> search = new FutureTask<>(() -> ExternalKey.find("ssh-agent:" + socket));
            new Thread(search).start();
            try (SocketChannel caller = agent.accept()) {
                caller.read(ByteBuffer.allocate(64));
                caller.write(Bytes.fromHex(answer).unsafeBuffer());
            }
            assertThatThrownBy(search::get).hasMessageContaining(problem);
        }
    }
}
