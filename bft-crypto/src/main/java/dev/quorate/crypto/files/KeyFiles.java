package dev.quorate.crypto.files;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.SignatureScheme;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.bouncycastle.util.io.pem.PemWriter;

/**
 * Key files in the standard format: PEM around PKCS#8, so that {@code openssl pkey -in FILE -text} shows them. A file
 * may instead name an {@link ExternalKey}.
 *
 * <p>Only Ed25519 keys are read and written; the scheme's name is that of {@link SignatureScheme#DEFAULT}.
 */
public final class KeyFiles {
    static final String GITIGNORE = ".gitignore";

    private static final List<String> SECRETS =
            List.of("/*.key", "/*.key.*", "/usig/", "/usig-*/", "/store-*/", "/enrolment/");

    private static final Pattern PEM_MARKER = Pattern.compile("-----(BEGIN|END) [A-Z0-9 ]++-----");
    private static final String PRIVATE_KEY = "PRIVATE KEY";
    /** RFC 8410, section 3. */
    private static final ASN1ObjectIdentifier ED25519 = new ASN1ObjectIdentifier("1.3.101.112");

    private static final int MAX_FILE_BYTES = 16 * 1024;
    private static final Integer ROOT = 0;

    private KeyFiles() {}

    /** Durably writes a new file that only its owner may read; throws if it already exists. */
    public static void write(Path file, PrivateKey key) throws IOException {
        DurableWrite.OWN_SECRET.create(file, encode(key));
    }

    /**
     * Durably writes a new private file for a key that the directory's owner has to read, even if root writes it. The directory's
     * keys are {@linkplain #hideFromGit hidden from Git}.
     */
    public static void writeForFolder(Path file, PrivateKey key) throws IOException {
        hideFromGit(file.toAbsolutePath().getParent());
        DurableWrite.FOLDER_SECRET.create(file, encode(key));
    }

    /**
     * Adds the keys, USIGs and stores of a cluster directory to its {@code .gitignore}.
     *
     * @since 2.0
     */
    public static void hideFromGit(Path folder) throws IOException {
        Path file = folder.resolve(GITIGNORE);
        // No links, which Git ignores too: root must not copy another file's content for the directory's owner.
        String text = Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                ? Files.readString(file, StandardCharsets.ISO_8859_1)
                : "";
        if (!text.lines().toList().containsAll(SECRETS) && Files.isDirectory(folder) && !Files.isSymbolicLink(file)) {
            String lines = (text.isEmpty() ? "" : text + "\n") + String.join("\n", SECRETS) + "\n";
            DurableWrite.FOLDER_FILE.replace(file, lines.getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    /** Reads a private key; throws {@link InvalidKeyException} naming the file if it holds none that is usable. */
    public static PrivateKey read(Path file) throws IOException, InvalidKeyException {
        try {
            String text = TextFiles.readWithPlainSpaces(file, MAX_FILE_BYTES);
            Optional<ExternalKey> external = ExternalKey.parse(text);
            return external.isPresent() ? external.get().asPrivateKey() : fromPem(text);
        } catch (UserFiles.RefusedException e) {
            throw new InvalidKeyException(e.getMessage());
        } catch (InvalidKeyException | IllegalArgumentException e) {
            throw new InvalidKeyException(file + ": " + e.getMessage());
        }
    }

    /**
     * Returns whether anyone but the owner can access {@code file}; false where files have no permissions. A file owned by root
     * may be group-readable, because that is how a secret is mounted into a container that runs as another user.
     */
    public static boolean isExposed(Path file) throws IOException {
        return PrivateFiles.hasPermissions(file)
                && isExposed(
                        Files.getPosixFilePermissions(file),
                        Files.getAttribute(file, "unix:uid").equals(ROOT));
    }

    static boolean isExposed(Set<PosixFilePermission> permissions, boolean belongsToRoot) {
        return permissions.stream()
                .anyMatch(permission -> !permission.name().startsWith("OWNER_")
                        && !(belongsToRoot && permission == PosixFilePermission.GROUP_READ));
    }

    private static byte[] encode(PrivateKey key) throws IOException {
        return ExternalKey.in(key).isPresent()
                ? key.encoded().toArray()
                : toPem(key).getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Returns the content of each PEM block of a type. Text around the blocks, blocks of other types and indentation are ignored.
     * Returns none if a block is damaged.
     */
    public static List<byte[]> pemBlocks(String text, String type) {
        List<byte[]> blocks = new ArrayList<>();
        // The reader sees a marker only on a line of its own.
        try (PemReader reader =
                new PemReader(new StringReader(PEM_MARKER.matcher(text).replaceAll("\n$0\n")))) {
            for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                if (block.getType().equals(type)) {
                    blocks.add(block.getContent());
                }
            }
            return List.copyOf(blocks);
        } catch (IOException | DecoderException e) {
            return List.of();
        }
    }

    static String toPem(PrivateKey key) throws IOException {
        StringWriter text = new StringWriter();
        try (PemWriter writer = new PemWriter(text)) {
            writer.writeObject(new PemObject(PRIVATE_KEY, toPkcs8(key)));
        }
        return text.toString();
    }

    static PrivateKey fromPem(String pem) throws InvalidKeyException {
        try (PemReader reader = new PemReader(new StringReader(pem))) {
            PemObject object = reader.readPemObject();
            if (object != null && object.getType().matches("(ENCRYPTED|OPENSSH) " + PRIVATE_KEY)) {
                throw new InvalidKeyException(
                        "an encrypted or OpenSSH key needs an ssh-agent: see docs/operate/external-keys.md");
            }
            if (object == null || !object.getType().equals(PRIVATE_KEY)) {
                throw new InvalidKeyException("no PEM block '" + PRIVATE_KEY + "'");
            }
            if (PrivateKeyFactory.createKey(object.getContent()) instanceof Ed25519PrivateKeyParameters parameters) {
                return new PrivateKey(SignatureScheme.DEFAULT, Bytes.wrap(parameters.getEncoded()));
            }
            throw new InvalidKeyException("not an Ed25519 key");
        } catch (IOException | RuntimeException e) {
            // Bouncy Castle reports damaged ASN.1 and damaged base64 with several unchecked exceptions.
            throw new InvalidKeyException("damaged PEM or PKCS#8: " + e.getMessage());
        }
    }

    /**
     * Returns the PKCS#8 encoding of {@code key}, for providers of the Java platform. The caller has to erase it.
     *
     * @throws IllegalArgumentException if it is not a key of {@link SignatureScheme#DEFAULT}
     */
    public static byte[] toPkcs8(PrivateKey key) throws IOException {
        if (!key.scheme().equals(SignatureScheme.DEFAULT) || key.encoded().length() != Ed25519.SECRET_KEY_SIZE) {
            throw new IllegalArgumentException("only keys of " + SignatureScheme.DEFAULT + " can be written; this is a "
                    + key + " of " + key.encoded().length() + " bytes");
        }
        // Version 1, without the public key: OpenSSL 3.0 does not read what Bouncy Castle writes by itself, version 2.
        PrivateKeyInfo info = new PrivateKeyInfo(
                new AlgorithmIdentifier(ED25519),
                new DEROctetString(key.encoded().unsafeArray()));
        return info.getEncoded();
    }
}
