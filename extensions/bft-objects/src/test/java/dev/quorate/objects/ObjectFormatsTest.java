package dev.quorate.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limits;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.call.Call;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.objects.journal.store.JournalStore;
import dev.quorate.objects.table.PageRead;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The bytes of docs/internals/storage-format.md. Stores and logs hold them, so they must never change. */
class ObjectFormatsTest {
    interface A {
        void set(Set<String> keys);
    }

    static final class Alarms implements A {
        private final StoredTimers<String> t = new StoredTimers<>(key -> {});

        @Override
        public void set(Set<String> keys) {
            keys.forEach(key -> t.set(key, Instant.ofEpochMilli(NOW + key.length())));
        }
    }

    private static final long NOW = 1_893_456_000_000L;
    private static final String HEAD = hex("QORTCALL") + sized(hex("A.set(Set<String>)"));
    private static final String SORTED = "010102" + "0101026161" + "01010162";
    private static final String SHARED = sized(hex("A.set")) + sized(HEAD);
    private static final String OWN =
            "80e896d68d37" + "0701" + sized(hex("ann")) + "0000" + sized(SORTED) + "00" + "020000";
    private static final String TIMER_SHARED = sized(hex("A.t")) + sized(hex("QORTCALL") + sized(hex("A.t(String)")));
    private static final String TIMER_OWN =
            "81e896d68d37" + "0702" + sized(hex("ann")) + "0001" + sized("01010162") + "00" + "020000";

    private static String hex(String text) {
        return Bytes.wrap(text.getBytes(UTF_8)).toHex();
    }

    private static String sized(String hex) {
        return "%02x%s".formatted(hex.length() / 2, hex);
    }

    private static String number(long value) {
        return "%016x".formatted(value);
    }

    private static String id(String shared) {
        return Digest.sha256(Bytes.fromHex(shared).toArray()).toHex().substring(0, 16);
    }

    private static LocalClient callAndFire(ObjectService service, int level) {
        LocalClient client =
                LocalClient.of(service, new CallRules(level, Limits.defaults())).as(7, "ann");
        ObjectClient.of(A.class, client).set(new TreeSet<>(List.of("aa", "b")));
        client.advance(Duration.ofMillis(1));
        return client;
    }

    /** The last link covers both entries, with their salts and inputs. */
    @Test
    void theChainKeepsItsBytes() {
        ObjectService service = ObjectService.of(A.class, Alarms::new)
                .withJournal(JournalRules.since(0).keptFor(Duration.ofDays(30)).bytesPerClient(1L << 30));
        callAndFire(service, 6);

        assertThat(service.state().get(Bytes.fromHex("0502")).orElseThrow().toHex())
                .isEqualTo(number(0) + number(2) + number(0) + number(NOW) + number(0) + number(0)
                        + "b054defd037060f10e7da5a572b1d1e2892117dd79ae5c8143ffb09d122f97c2"
                        + "80062be5fa414f86e0713c0febb60b95");
        assertThat(JournalStore.used(service.state(), new ClientId(7))).isEqualTo(64L + (OWN + TIMER_OWN).length() / 2);
    }

    @Test
    void timersAndTheJournalOfLevelFiveKeepTheirBytes() {
        ObjectService service = ObjectService.of(A.class, Alarms::new)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(30))
                        .bytesPerClient(1L << 30)
                        .readableBy(any -> true));
        LocalClient client = callAndFire(service, 5);

        List<String> entries = new ArrayList<>();
        service.state()
                .range(Bytes.fromHex("04"), Optional.empty())
                .forEach(entry ->
                        entries.add(entry.key().toHex() + " " + entry.value().toHex()));
        String key = "021ad03d985d74499b00626200";
        assertThat(entries)
                .containsExactlyInAnyOrder(
                        "0400" + key + " " + number(NOW + 2),
                        "0401" + number(NOW + 2) + key + " 00000007",
                        "0500" + id(SHARED) + " " + SHARED,
                        "0500" + id(TIMER_SHARED) + " " + TIMER_SHARED,
                        "0501" + number(0) + number(0) + " " + id(SHARED) + OWN,
                        "0501" + number(1) + number(0) + " " + id(TIMER_SHARED) + TIMER_OWN,
                        "0502 " + number(0) + number(2) + number(0) + number(NOW),
                        "0503" + number(7) + " " + number(64L + (OWN + TIMER_OWN).length() / 2));

        byte[] read = Bytes.fromHex(hex("QORTJRNL") + number(1) + number(0)).toArray();
        assertThat(Bytes.wrap(client.read(read).join()).toHex())
                .isEqualTo(number(1)
                        + number(2)
                        + number(TIMER_SHARED.length() / 2)
                        + number(TIMER_OWN.length() / 2)
                        + TIMER_SHARED
                        + TIMER_OWN);
    }

    @Test
    void aReadByTheBackupRightKeepsItsBytes() {
        PageRead read = new PageRead(
                new KeyRange(Bytes.fromHex("01"), Optional.of(Bytes.fromHex("02"))), Bytes.fromHex("0107"), 9, true);

        assertThat(Bytes.wrap(read.encode()).toHex()).isEqualTo(hex("QORTSCAN") + "0101" + "0102" + "020107" + "09");
    }

    @Test
    void theNormalFormKeepsItsBytes() {
        assertThat(Call.normalForm(Bytes.fromHex(HEAD + SORTED)).toHex())
                .isEqualTo(HEAD + "010002" + "01010162" + "0101026161");
    }
}
