package dev.quorate.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.backup.SettingsFiles;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * A cluster fingerprint, which parties compare to confirm that they hold the same files. It covers
 * {@link ClusterConfig#fingerprint}, the replicas' addresses, and the service's {@linkplain #settings settings}.
 * The encoding and line endings of these files are ignored, so read them with {@link #settings}.
 *
 * @param value {@value #BYTES} bytes. The sender of the files chooses much of their content, so the fingerprint must be
 *     collision-resistant
 */
public record Fingerprint(Bytes value) {
    public static final int BYTES = 20;

    public Fingerprint {
        if (value.length() != BYTES) {
            throw new IllegalArgumentException("a fingerprint has " + BYTES + " bytes, not " + value.length());
        }
    }

    /** Returns the fingerprint of a configuration, together with the service's settings in a directory. */
    public static Fingerprint of(ClusterConfig config, Path folder) throws IOException {
        return of(config, settings(folder));
    }

    /**
     * Returns the fingerprint of a configuration, together with settings as {@link #settings} returns them, such as those in a
     * backup.
     */
    public static Fingerprint of(ClusterConfig config, SortedMap<String, Bytes> settings) {
        List<String> parts = new ArrayList<>(
                List.of("quorate-fingerprint", config.fingerprint().toHex()));
        config.replicas().forEach(replica -> parts.add(Address.of(replica).toString()));
        if (config.recoveries().since() > 0) {
            parts.add("recoveries since " + config.recoveries().since());
        }
        for (Map.Entry<String, Bytes> file : settings.entrySet()) {
            String text = new String(file.getValue().toArray(), UTF_8);
            parts.add(file.getKey());
            parts.add(withoutFinalLineBreaks(String.join("\n", text.lines().toList())));
        }
        // No part contains a NUL.
        Digest digest = Digest.sha256(String.join("\0", parts).getBytes(UTF_8));
        return new Fingerprint(Bytes.wrap(Arrays.copyOf(digest.toArray(), BYTES)));
    }

    /**
     * Reads the service's settings from a directory, and returns each file's content in UTF-8, by file name. They are the
     * {@code .properties} files that {@code settings.list} names, which is written when a party joins. In a
     * directory without that list they are all such files, and {@link BftClient#backUp} refuses them, since some may be private.
     */
    public static SortedMap<String, Bytes> settings(Path folder) throws IOException {
        return new SettingsFiles(folder).read();
    }

    private static String withoutFinalLineBreaks(String text) {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == '\n') {
            end--;
        }
        return text.substring(0, end);
    }

    /** Returns the names of the files in a directory that its fingerprint covers, and that every party therefore needs. */
    public static List<String> files(Path folder) throws IOException {
        return Stream.concat(Stream.of("cluster.yaml"), new SettingsFiles(folder).names().stream())
                .toList();
    }

    /**
     * Parses the format of {@link #toString}, ignoring case, grouping, a leading label and surrounding punctuation.
     *
     * @throws IllegalArgumentException if the string is not a fingerprint
     */
    public static Fingerprint parse(String text) {
        String digits = text.replaceAll("[\\s\\h\\p{P}\\p{Cf}`>]", "").replaceFirst("(?i)^fingerprint", "");
        if (!digits.matches("\\p{XDigit}{" + 2 * BYTES + "}")) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a fingerprint, which has ten groups of four of 0-9 and a-f");
        }
        return new Fingerprint(Bytes.fromHex(digits));
    }

    /** Returns ten groups of four hexadecimal digits. */
    @Override
    public String toString() {
        return value.toHex().replaceAll("(.{4})(?!$)", "$1-");
    }
}
