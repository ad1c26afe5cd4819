package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Limit;
import dev.quorate.core.Replica;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import dev.quorate.junit.ports.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only administrator's key is in the JDK's own implementation of Ed25519, and never in a folder. */
class OutsideSignerTest {
    @TempDir
    private Path temporary;

    private final Terminal terminal = new Terminal();
    private JdkSigner administrator;
    private ClusterFolder folder;
    private String dir;

    private record JdkSigner(KeyPair pair) implements Signer {
        static JdkSigner generate() throws GeneralSecurityException {
            return new JdkSigner(KeyPairGenerator.getInstance("Ed25519").generateKeyPair());
        }

        @Override
        public PublicKey publicKey() {
            return new PublicKey(
                    SignatureScheme.DEFAULT,
                    Bytes.wrap(pair.getPublic().getEncoded()).last(32));
        }

        @Override
        public byte[] sign(byte[] message) {
            try {
                Signature signature = Signature.getInstance("Ed25519");
                signature.initSign(pair.getPrivate());
                signature.update(message);
                return signature.sign();
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @BeforeEach
    void found() throws Exception {
        administrator = JdkSigner.generate();
        folder = new ClusterFolder(temporary.resolve("home"));
        dir = folder.path().toString();
        String pem = "-----BEGIN PUBLIC KEY-----\r\n"
                + Base64.getEncoder()
                        .encodeToString(administrator.pair().getPublic().getEncoded())
                + "\r\n-----END PUBLIC KEY-----\r\n";
        terminal.expect(0, "card", dir, "alpha", Ports.address(), "--admin-key", file(pem));
        byte[] signature = administrator.sign(Files.readAllBytes(folder.path().resolve("card.bytes")));
        terminal.expect(
                0,
                "card",
                dir,
                "--admin-signature",
                file(Base64.getMimeEncoder().encodeToString(signature)));
        String founded = terminal.expect(0, "found", dir, dir + "/alpha.card", "--force");
        terminal.expect(0, "join", dir, "--force", "--fingerprint", Terminal.fingerprintIn(founded));
    }

    private String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(temporary, "text", ""), text)
                .toString();
    }

    @Test
    void aChangeIsExportedSignedElsewhereAndApplied() throws Exception {
        String change = dir + "/change-1";
        Path bytes = temporary.resolve("bytes");
        try (Replica replica = folder.start(folder.ownReplica(), new Nothing())) {
            assertThat(terminal.expect(1, "limits", "set", dir, "pipelineDepth=3"))
                    .contains("0 of the 1 signatures");
            assertThat(terminal.expect(2, "sign", dir, change)).contains("--export");
            assertThat(terminal.expect(2, "sign", dir, change, "--export", change))
                    .contains("name a new file");
            assertThat(terminal.expect(0, "sign", dir, change, "--export", bytes.toString()))
                    .contains("pipelineDepth is 3");
            byte[] exported = Files.readAllBytes(bytes);
            String ofStranger =
                    file(HexFormat.of().formatHex(JdkSigner.generate().sign(exported)));
            assertThat(terminal.expect(2, "sign", dir, change, "--signature", ofStranger))
                    .contains("not a signature of this change");
            assertThat(terminal.expect(2, "sign", dir, change, "--signature", bytes.toString()))
                    .contains("64 bytes");
            Path signature = Files.write(temporary.resolve("signature"), administrator.sign(exported));

            terminal.expect(0, "sign", dir, change, "--signature", signature.toString());
            terminal.expect(0, "apply", dir, change);

            assertThat(replica.cluster().limits().get(Limit.PIPELINE_DEPTH)).isEqualTo(3);
        }
    }

    @Test
    void aProgramSignsWithASigner() throws Exception {
        ClusterConfig inForce = folder.config();
        ClusterConfig next = ClusterChange.of(inForce).fastReads(false).next();

        SignedChange signed = SignedChange.of(inForce, next, List.of()).withSignatureOf(inForce, administrator);

        assertThat(signed.verify(inForce)).isEqualTo(next);
        JdkSigner stranger = JdkSigner.generate();
        assertThatThrownBy(() -> signed.withSignatureOf(inForce, stranger)).hasMessageContaining("not a signature");
    }
}
