package dev.quorate.objects.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Entries;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.codec.Codecs;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PageReadTest {
    private static final Entries<String, String> NOTES =
            Entries.ofMap(Notes.class, "notes", String.class, String.class);
    private static final Span<String> OWN = Span.startingWith("a");
    private static final Layout<String, String> LAYOUT = new Layout<>(
            "Notes.notes", StoredMap.class, Codecs.of((Type) String.class), Codecs.of((Type) String.class));

    interface Notes {
        void put(String key, String text);
    }

    static final class Book implements Notes {
        /** Shows whether a rule sees what an earlier run of it has changed. */
        private int asked;

        private final StoredMap<String, String> notes = new StoredMap<>(
                (client, span) -> client.value() == 2 ? asked++ == 0 : client.value() == 0 && span.equals(OWN));

        @Override
        public void put(String key, String text) {
            notes.put(key, text);
        }
    }

    static final class Blank implements Notes {
        @Override
        public void put(String key, String text) {}
    }

    private static LocalClient filled(int pageEntries, Limits limits) {
        LocalClient client = LocalClient.of(
                ObjectService.of(Notes.class, Book::new),
                new CallRules(4, limits.with(Limit.MAX_PAGE_ENTRIES, pageEntries)));
        Stream.of("a1", "a2", "a3", "b")
                .forEach(key -> ObjectClient.of(Notes.class, client).put(key, "x".repeat(1000)));
        return client;
    }

    private static List<List<String>> pages(LocalClient client, int limit) {
        List<List<String>> pages = new ArrayList<>();
        for (Optional<Bytes> cursor = Optional.of(Bytes.EMPTY); cursor.isPresent(); ) {
            Entries.Page<String, String> page =
                    NOTES.read(client, OWN, cursor.get(), limit).join();
            pages.add(page.entries().stream().map(Map.Entry::getKey).toList());
            cursor = page.next();
        }
        return pages;
    }

    private static byte[] call(Span<String> span) {
        return new PageRead(new KeyRange(LAYOUT.start(span), Optional.of(LAYOUT.end(span))), Bytes.EMPTY, 1).encode();
    }

    @Test
    void everyPageNeedsOnlyTheRightToTheWatch() {
        assertThat(pages(filled(100, Limits.defaults()), 2)).hasToString("[[a1, a2], [a3]]");
    }

    @Test
    void pagesFitTheLimitsOfTheCluster() {
        Map.of(Limit.MAX_RESULT_BYTES, 2000, Limit.MAX_CALL_READ_BYTES, 3000, Limit.MAX_CALL_READS, 7)
                .forEach((limit, value) -> assertThat(
                                pages(filled(100, Limits.defaults().with(limit, value)), 9))
                        .hasToString("[[a1], [a2], [a3]]"));
    }

    @Test
    void aClientWithoutTheRightLearnsNothing() {
        LocalClient client = filled(100, Limits.defaults());
        assertThatThrownBy(() -> pages(client.as(1), 2)).hasMessageContaining("WatchRule");
        assertThat(client.as(1).read(call(OWN)).join()).containsExactly(0);
        assertThat(client.read(call(Span.all())).join()).containsExactly(0);
        assertThatThrownBy(
                        () -> NOTES.read(client, OWN, LAYOUT.encodeKey("0"), 1).join())
                .hasMessageContaining("cursor");
    }

    @Test
    void codeWithAndWithoutANewCollectionAgrees() {

        assertThat(LocalClient.of(ObjectService.of(Notes.class, Book::new), CallRules.newest())
                        .read(call(OWN))
                        .join())
                .isEqualTo(LocalClient.of(ObjectService.of(Notes.class, Blank::new), CallRules.newest())
                        .read(call(OWN))
                        .join());
    }

    @Test
    void aWatchAtOneReplicaDoesNotChangeTheResult() {
        assertThat(NOTES.read(filled(100, Limits.defaults()).as(2), OWN, Bytes.EMPTY, 9)
                        .join()
                        .entries())
                .hasSize(3);
    }

    @Test
    void withoutItsLimitTheCallIsAnUnknownMethod() {
        LocalClient client = filled(0, Limits.defaults());
        assertThatThrownBy(() -> client.read(call(OWN)).join())
                .hasMessageContaining("The replicas have no such method. They have");
        assertThatThrownBy(() -> pages(client, 2)).hasMessageContaining("maxPageEntries");
    }

    @Test
    void theFormatStaysAndHasOneEncoding() {
        Bytes a = Bytes.fromHex("0a");
        Bytes b = Bytes.fromHex("0b");
        assertThat(new PageRead(new KeyRange(a, Optional.of(b)), a, 5).encode())
                .asHexString()
                .isEqualTo("514F525450414745010A010B010A05");
        assertThat(new PageRead.Reply(List.of(new StateMap.Entry(a, Bytes.EMPTY)), true).encode())
                .asHexString()
                .isEqualTo("01010A00");
        LocalClient client = filled(100, Limits.defaults());
        byte[] whole = call(OWN);
        for (int length = 0; length < whole.length + 2; length++) {
            assertThat(client.read(Arrays.copyOf(whole, length)).isCompletedExceptionally())
                    .isEqualTo(length != whole.length);
        }
    }

    @Test
    void aLongKeyAfterALargeValueDoesNotMakeItsPageTooLarge() {
        LocalClient client = filled(100, Limits.defaults().with(Limit.MAX_RESULT_BYTES, 1200));
        ObjectClient.of(Notes.class, client).put("a4" + "4".repeat(500), "");
        assertThat(pages(client, 2)).hasSize(4);
    }
}
