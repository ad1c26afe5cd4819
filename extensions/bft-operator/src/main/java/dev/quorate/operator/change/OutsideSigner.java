package dev.quorate.operator.change;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.TextFiles;
import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;

/** Reads the public keys and signatures that other programs write, such as OpenSSL or the tool of a hardware module. */
public final class OutsideSigner {
    private static final int MAX_BYTES = 16 << 10;
    /** What precedes an Ed25519 key in a SubjectPublicKeyInfo: RFC 8410, section 10.1. */
    private static final String ED25519_PREFIX = "302a300506032b6570032100";

    private static final String PEM_BEGIN = "-----BEGIN PUBLIC KEY-----";
    private static final String PEM_END = "-----END PUBLIC KEY-----";

    private OutsideSigner() {}

    /** A public key from a file in PEM, or in hexadecimal as {@code keys new} prints it. */
    public static Bytes publicKey(Path file) throws IOException {
        String text = TextFiles.readWithPlainSpaces(file, MAX_BYTES);
        int begin = text.indexOf(PEM_BEGIN);
        int end = text.indexOf(PEM_END, begin + PEM_BEGIN.length());
        Optional<Bytes> key = begin < 0 || end < 0
                ? hex(text)
                : base64(text.substring(begin + PEM_BEGIN.length(), end))
                        .map(Bytes::toHex)
                        .filter(info -> info.startsWith(ED25519_PREFIX))
                        .map(info -> Bytes.fromHex(info.substring(ED25519_PREFIX.length())));
        return key.orElseThrow(() -> CliException.mistake(file + " is not a public Ed25519 key in PEM or hexadecimal;"
                + " 'openssl pkey -in KEY -pubout' writes one"));
    }

    /** A signature of that length from a file with its raw bytes, or with them in hexadecimal or Base64. */
    public static Bytes signature(Path file, int length) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] raw = in.readNBytes(length + 1);
            if (raw.length == length) {
                return Bytes.wrap(raw);
            }
        }
        String refusal = file + " is not a signature: it needs " + length + " bytes, raw, in hexadecimal or in Base64";
        try {
            String text = TextFiles.readWithPlainSpaces(file, MAX_BYTES);
            return hex(text)
                    .or(() -> base64(text))
                    .filter(signature -> signature.length() == length)
                    .orElseThrow(() -> CliException.mistake(refusal));
        } catch (TextFiles.NotTextException e) {
            throw CliException.mistake(refusal, e);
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
