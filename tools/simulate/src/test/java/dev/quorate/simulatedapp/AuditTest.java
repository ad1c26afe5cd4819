package dev.quorate.simulatedapp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClientId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.journal.JournalEntry;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditTest {
    /** Each entry is a number, a method, a time and perhaps a refusal. The timer of order 1 is due 700 ms after its booking. */
    @ParameterizedTest
    @CsvSource({
        "0 book 0; 1 reminders 700; 1 reminders 700; 2 visit 900,",
        "0 book 0; 1 reminders 699, a timer",
        "0 book 0; 1 reminders 700; 2 reminders 701, a timer",
        "0 book 0; 1 reminders 700 refused; 2 visit 900,",
        "0 book 0; 1 reminders 699 refused, a timer",
        "0 book 0; 1 reminders 700 refused; 2 reminders 701, a timer",
        "0 book 0; 1 visit 701, a batch",
        "0 book 0; 1 book 1, an order",
        "0 book 0; 2 visit 1, a gap",
        "0 book 0; 0 visit 0, a gap"
    })
    void eachFaultIsFound(String journal, String fault) {
        Audit audit = new Audit(() -> 1, Audit.KEPT_FOR);

        assertThat(Stream.of(journal.split("; ")).flatMap(text -> audit.add(entry(text.split(" "))).stream()))
                .hasSize(fault == null ? 0 : 1)
                .allMatch(found -> found.startsWith(fault));
    }

    private static JournalEntry entry(String[] words) {
        long number = Long.parseLong(words[0]);
        boolean isTimer = words[1].equals("reminders");
        boolean isRefused = words.length > 3;
        return new JournalEntry(
                number,
                new SequenceNumber(number),
                Instant.ofEpochMilli(Long.parseLong(words[2])),
                new ClientId(0),
                Optional.empty(),
                0,
                isTimer,
                "Ledger." + words[1],
                isRefused ? Bytes.EMPTY : Bytes.fromHex("00".repeat(isTimer ? 10 : 9) + "02"),
                isRefused ? Bytes.fromHex("02" + "00".repeat(9) + "8000000000000001") : Bytes.EMPTY,
                isRefused ? CallKey.Outcome.Kind.REFUSED : CallKey.Outcome.Kind.RETURNED,
                Bytes.fromHex("00"));
    }
}
