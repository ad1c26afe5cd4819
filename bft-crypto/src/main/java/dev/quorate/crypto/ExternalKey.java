package dev.quorate.crypto;

import dev.quorate.crypto.custody.Custody;
import dev.quorate.crypto.custody.ExternalSigner;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names an Ed25519 key that a {@link KeyCustodian} holds. It contains no secret, but {@linkplain #asPrivateKey stands in} for a private key
 * in key files and identities.
 *
 * @param reference {@code NAME:LOCATION}, such as {@code ssh-agent:/run/quorate/agent#replica}
 * @param timeout the deadline of each call to the custodian
 */
public record ExternalKey(String reference, Bytes publicKey, Duration timeout) {
    private static final String FIRST_LABEL = "externalKey:";
    private static final Pattern REFERENCE = Pattern.compile("[a-z][a-z0-9-]*:[^\\p{Cntrl}]{0,1024}(?<! )");
    private static final Pattern TEXT = Pattern.compile(
            FIRST_LABEL + "([^\\r\\n]++)\\s++publicKey:\\s*+(\\p{XDigit}{64})\\s++timeoutMillis:\\s*+(\\d{1,9})");
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);
    private static final int KEY_BYTES = 32;

    /** Long enough for a person to confirm the first signature. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(20);

    public ExternalKey {
        requireReference(reference);
        if (publicKey.length() != KEY_BYTES) {
            throw new IllegalArgumentException(reference + " is not an Ed25519 key");
        }
        if (timeout.compareTo(MAX_TIMEOUT) > 0 || timeout.toMillis() < 1) {
            throw new IllegalArgumentException("timeoutMillis must be between 1 and " + MAX_TIMEOUT.toMillis());
        }
    }

    private static void requireReference(String reference) {
        if (!REFERENCE.matcher(reference).matches()) {
            throw new IllegalArgumentException(
                    "name an external key as PLUGIN:LOCATION, such as ssh-agent:/run/quorate/agent#replica");
        }
    }

    /**
     * Asks the custodian for the public key, and tests that the key signs.
     *
     * @throws InvalidKeyException if the reference is malformed, or its plug-in is missing
     * @throws SignerException if the custodian fails
     */
    public static ExternalKey find(String reference) throws InvalidKeyException {
        try {
            requireReference(reference);
            Bytes publicKey = new Custody(reference, FIRST_TIMEOUT).publicKey();
            new ExternalKey(reference, publicKey, FIRST_TIMEOUT).test();
            return new ExternalKey(reference, publicKey, DEFAULT_TIMEOUT);
        } catch (IllegalArgumentException e) {
            throw new InvalidKeyException(e.getMessage());
        }
    }

    /** Throws a {@link SignerException} unless the key signs now. */
    public void test() {
        try {
            ExternalSigner.of(this, Ed25519Bc.INSTANCE).test();
        } catch (InvalidKeyException e) {
            throw new SignerException(reference, e.getMessage(), e);
        }
    }

    /** Returns the external key that {@code key} stands for, or empty if it is a secret. */
    public static Optional<ExternalKey> in(PrivateKey key) {
        return key.encoded().length() == KEY_BYTES
                ? Optional.empty()
                : parse(new String(key.encoded().unsafeArray(), StandardCharsets.UTF_8));
    }

    /**
     * Parses a key file. Returns empty for another kind of key, and throws an {@link IllegalArgumentException} for a damaged one.
     *
     * @since 3.0
     */
    public static Optional<ExternalKey> parse(String text) {
        Matcher fields = TEXT.matcher(text.strip());
        if (fields.matches()) {
            return Optional.of(new ExternalKey(
                    fields.group(1).strip(),
                    Bytes.fromHex(fields.group(2)),
                    Duration.ofMillis(Long.parseLong(fields.group(3)))));
        } else if (text.contains(FIRST_LABEL)) {
            throw new IllegalArgumentException(
                    "an external key's file has three lines: externalKey, publicKey (64 hexadecimal digits) and timeoutMillis");
        }
        return Optional.empty();
    }

    String toText() {
        return FIRST_LABEL + " " + reference + "\npublicKey: " + publicKey.toHex() + "\ntimeoutMillis: "
                + timeout.toMillis() + "\n";
    }

    /** Returns the form that key files and identities take. */
    public PrivateKey asPrivateKey() {
        return new PrivateKey(SignatureScheme.DEFAULT, Bytes.wrap(toText().getBytes(StandardCharsets.UTF_8)));
    }
}
