package dev.quorate.core.proof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.hash.Sha256Suffix;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What a receipt quotes of a configuration at level 5: its last line, a comment that repeats the {@link Signers}. Replicas vote for the
 * SHA-256 of the whole text, as clients of all levels expect, and a {@link Sha256Suffix} ties the line to that digest.
 *
 * <p>A checker cannot see what precedes the line. So replicas must never vote for anything that ends with a false one: see
 * {@link #requireTrue} and {@link #unquotable}. The encoding is the byte 1, the omitted length (4), the state (32) and the suffix.
 */
public final class Excerpt {
    private static final String LINE_START = "\n# signers: ";

    /** Neither YAML nor a renewal begins with it. */
    private static final byte MARK = 1;

    private static final int HEADER_BYTES = 1 + Integer.BYTES + Digest.LENGTH;

    private Excerpt() {}

    /** Ends the text of the next configuration with its line, for administrators to sign. */
    public static Bytes quotable(ClusterConfig inForce, ClusterConfig next, String yaml) {
        return Bytes.wrap((yaml + (applies(inForce) ? line(next) : "")).getBytes(UTF_8));
    }

    /** Throws an {@link IllegalArgumentException} if the text of {@code next} has a line with other signers. */
    public static void requireTrue(ClusterConfig inForce, ClusterConfig next, Bytes configuration) {
        if (applies(inForce) && !lineIn(configuration).map(line(next)::equals).orElse(true)) {
            throw new IllegalArgumentException("the configuration's line '# signers' contradicts its replicas");
        }
    }

    /** A renewal ends with a USIG's attestation, which a faulty replica chooses. A zero byte keeps that from passing for a line. */
    public static Bytes unquotable(ClusterConfig inForce, Bytes renewal) {
        return applies(inForce) && lineIn(renewal).isPresent()
                ? Bytes.wrap(Arrays.copyOf(renewal.unsafeArray(), renewal.length() + 1))
                : renewal;
    }

    private static boolean applies(ClusterConfig inForce) {
        return inForce.versions().has(Versions.Feature.EXCERPTS);
    }

    private static String line(ClusterConfig config) {
        return config.replicas().stream()
                .map(replica ->
                        " " + replica.number() + " " + replica.key().encoded().toHex())
                .collect(Collectors.joining("", LINE_START + config.protocol().configName(), "\n"));
    }

    private static Optional<String> lineIn(Bytes bytes) {
        String text = new String(bytes.unsafeArray(), ISO_8859_1);
        int start = text.lastIndexOf(LINE_START);
        return start >= 0 && text.endsWith("\n") ? Optional.of(text.substring(start)) : Optional.empty();
    }

    /** The excerpt of a configuration; empty if it lacks the line. */
    static Optional<Bytes> of(Bytes configuration) {
        return lineIn(configuration).map(line -> encode(Sha256Suffix.of(configuration, line.length())));
    }

    private static Bytes encode(Sha256Suffix end) {
        return Bytes.wrap(ByteBuffer.allocate(HEADER_BYTES + end.suffix().length())
                .put(MARK)
                .putInt(end.omittedBytes())
                .put(end.state().toArray())
                .put(end.suffix().unsafeBuffer())
                .array());
    }

    /** Empty for a whole configuration. Throws an {@link IllegalArgumentException} for a malformed excerpt. */
    static Optional<Sha256Suffix> decode(Bytes quoted) {
        ByteBuffer in = quoted.unsafeBuffer();
        return in.remaining() < HEADER_BYTES || in.get() != MARK
                ? Optional.empty()
                : Optional.of(new Sha256Suffix(
                        in.getInt(), Digest.of(Bytes.read(in, Digest.LENGTH).toArray()), quoted.last(in.remaining())));
    }

    /** Throws an {@link IllegalArgumentException} unless this is the shortest suffix with a line of signers. */
    static Signers signers(Sha256Suffix end, String scheme) {
        String[] words = lineIn(end.suffix())
                .filter(line -> end.isShortestWith(line.length()))
                .orElse(LINE_START)
                .substring(LINE_START.length())
                .strip()
                .split(" ", 1 + 2 * ClusterConfig.MAX_REPLICAS);
        if (words.length < 3 || words.length % 2 == 0) {
            throw new IllegalArgumentException("not a line of signers");
        }
        List<Signers.Member> replicas = new ArrayList<>();
        for (int i = 1; i < words.length; i += 2) {
            replicas.add(
                    new Signers.Member(Integer.parseInt(words[i]), new PublicKey(scheme, Bytes.fromHex(words[i + 1]))));
        }
        return new Signers(Protocol.named(words[0]), replicas, true);
    }
}
