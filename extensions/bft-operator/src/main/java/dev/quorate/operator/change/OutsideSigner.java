package dev.quorate.operator.change;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.KeyFiles;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.crypto.files.UserFiles;
import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.crypto.params.Ed25519PublicKeyParameters;
import org.bouncycastle.crypto.util.PublicKeyFactory;

/** Reads the public keys and signatures that other programs write, such as OpenSSL or the tool of a hardware module. */
public final class OutsideSigner {
    private static final int MAX_BYTES = 16 << 10;

    private OutsideSigner() {}

    /** A public key from a file in PEM, or in hexadecimal as {@code keys new} prints it. */
    public static Bytes publicKey(Path file) throws IOException {
        String text = TextFiles.readWithPlainSpaces(file, MAX_BYTES);
        Optional<Bytes> key = KeyFiles.pemBlocks(text, "PUBLIC KEY").stream()
                .findFirst()
                .flatMap(OutsideSigner::ed25519)
                .or(() -> hex(text));
        return key.orElseThrow(() -> CliException.mistake(file + " is not a public Ed25519 key in PEM or hexadecimal;"
                + " 'openssl pkey -in KEY -pubout' writes one"));
    }

    /** A signature of that length from a file with its raw bytes, or with them in hexadecimal or Base64. */
    public static Bytes signature(Path file, int length) throws IOException {
        byte[] raw = UserFiles.read(file, MAX_BYTES);
        String text = TextFiles.pasted(raw);
        return Stream.of(Optional.of(Bytes.wrap(raw)), hex(text), base64(text))
                .flatMap(Optional::stream)
                .filter(signature -> signature.length() == length)
                .findFirst()
                .orElseThrow(() -> CliException.mistake(
                        file + " is not a signature: it needs " + length + " bytes, raw, in hexadecimal or in Base64"));
    }

    private static Optional<Bytes> ed25519(byte[] info) {
        try {
            return PublicKeyFactory.createKey(info) instanceof Ed25519PublicKeyParameters key
                    ? Optional.of(Bytes.wrap(key.getEncoded()))
                    : Optional.empty();
        } catch (IOException | RuntimeException e) {
            return Optional.empty(); // Bouncy Castle reports damaged ASN.1 with several unchecked exceptions.
        }
    }

    private static Optional<Bytes> hex(String text) {
        try {
            return Optional.of(Bytes.fromHex(text.replaceAll("\\s", "")));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Optional<Bytes> base64(String text) {
        try {
            return Optional.of(Bytes.wrap(Base64.getDecoder().decode(text.replaceAll("\\s", ""))));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
