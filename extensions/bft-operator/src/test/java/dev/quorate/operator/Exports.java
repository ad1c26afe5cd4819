package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.message.Statement;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Helps with the files of {@code export-journal}. */
public final class Exports {
    private static final Pattern LAST_RECEIPT =
            Pattern.compile("\"receipts\": ?\\[(?:\"[^\"]++\",)*+\"([A-Za-z0-9+/=]++)\"]");

    private Exports() {}

    /** Leaves an export of unchained entries as a cluster below level 6 gave it: without the last line, which has the chain's head. */
    public static void dropHead(Path export) throws IOException {
        List<String> lines = Files.readAllLines(export);
        assertThat(lines.get(lines.size() - 1)).contains("\"missed\":\"0\"");
        Files.write(export, lines.subList(0, lines.size() - 1));
    }

    /** The {@code --until} that a strict check needs, with the latest time that the file claims to cover. */
    public static String untilItsEnd(Path export) {
        Instant end = Instant.EPOCH;
        try {
            for (Matcher found = LAST_RECEIPT.matcher(Files.readString(export)); found.find(); ) {
                Bytes receipt = Bytes.wrap(Base64.getDecoder().decode(found.group(1)));
                end = timeOf(receipt, end);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "--until=" + end;
    }

    private static Instant timeOf(Bytes receipt, Instant otherwise) {
        try {
            return Statement.decode(ReceiptContent.decode(receipt).statement())
                    .origin()
                    .time();
        } catch (InvalidProofException damaged) {
            return otherwise;
        }
    }
}
