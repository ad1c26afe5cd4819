package dev.quorate.operator.usig;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.proof.Blocks;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The text files of enrolment: hexadecimal values and a checksum, separated by commas, between two markers. Like a card, such
 * a file survives being wrapped, indented and quoted in an e-mail. The checksum tells damage from a wrong answer.
 */
public enum EnrolmentFile {
    /** The fields of a {@link UsigClaim}, for a replica that gets its USIG without a card. */
    EVIDENCE(4),
    /** The claim's digest, and the provider's challenge. */
    CHALLENGE(2),
    /** The claim's digest, the challenge's digest, and the provider's answer. */
    ANSWER(3),
    /** Private: the fields of a claim, the challenge's digest, the expected answer, and who certifies the device. */
    PENDING(7),
    /** Private: the fields of a claim whose challenge was answered. */
    VERIFIED(4);

    private static final int MAX_BYTES = 256 << 10;
    private static final int LINE = 64;
    private static final int CHECKSUM_DIGITS = 8;

    private final int values;

    EnrolmentFile(int values) {
        this.values = values;
    }

    /** The ending of such a file's name. */
    String suffix() {
        return "." + noun();
    }

    /** Only the directory's owner can read the file. */
    public void write(Path file, List<Bytes> content) throws IOException {
        String joined = content.stream().map(value -> value.toHex() + ",").collect(Collectors.joining());
        String body = joined + checksum(joined);
        StringBuilder text = new StringBuilder(marker("BEGIN") + "\n");
        for (int from = 0; from < body.length(); from += LINE) {
            text.append(body, from, Math.min(from + LINE, body.length())).append('\n');
        }
        DurableWrite.FOLDER_SECRET.replace(file, text + marker("END") + "\n");
    }

    boolean isKindOf(Path file) throws IOException {
        return TextFiles.readPasted(file, MAX_BYTES).contains(marker("BEGIN"));
    }

    public List<Bytes> read(Path file) throws IOException {
        String body = body(file).replaceAll("[\\s\\h>]", "").toLowerCase(Locale.ROOT);
        int last = body.lastIndexOf(',') + 1;
        String[] parts = body.split(",", values + 2);
        if (parts.length != values + 1 || !body.substring(last).equals(checksum(body.substring(0, last)))) {
            throw damaged(file);
        }
        try {
            return Stream.of(parts).limit(values).map(Bytes::fromHex).toList();
        } catch (IllegalArgumentException e) {
            throw damaged(file);
        }
    }

    private String body(Path file) throws IOException {
        try {
            return Blocks.only(TextFiles.readPasted(file, MAX_BYTES), blockNoun());
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(file + ": " + e.getMessage(), e);
        }
    }

    static CliException damaged(Path file) {
        return CliException.mistake(file + " is damaged or cut off; get a new copy");
    }

    private String noun() {
        return name().toLowerCase(Locale.ROOT);
    }

    private String blockNoun() {
        return "USIG " + noun();
    }

    private String marker(String edge) {
        return Blocks.marker(edge, blockNoun());
    }

    private static String checksum(String text) {
        return Bytes.wrap(Digest.sha256(text.getBytes(UTF_8)).toArray()).toHex().substring(0, CHECKSUM_DIGITS);
    }
}
