package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalRules;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientNamesTest {
    public interface Notes {
        Entries<String, String> NOTES = Entries.ofMap(Notes.class, "notes", String.class, String.class);

        void write(String note);

        @ReadOnly
        Optional<String> nameOf(int client);
    }

    static final class Pad implements Notes, Guarded {
        private final StoredMap<String, String> notes = new StoredMap<>((client, span) -> ClientNames.of(client)
                .filter(name -> Span.key(name).encloses(span))
                .isPresent());

        @Override
        public boolean admits(ClientId client, String method) {
            return ClientNames.anyOf("ann", "bob").test(client);
        }

        @Override
        public void write(String note) {
            notes.put("ann", note);
        }

        @Override
        public Optional<String> nameOf(int client) {
            return ClientNames.of(new ClientId(client));
        }
    }

    private final LocalClient unnamed = LocalClient.of(ObjectService.of(Notes.class, Pad::new)
            .withJournal(JournalRules.since(0)
                    .keptFor(Duration.ofDays(1))
                    .bytesPerClient(1 << 20)
                    .readableBy(ClientNames.anyOf("bob"))));
    private final LocalClient ann = unnamed.as(1, "ann");
    private final LocalClient bob = unnamed.as(2, "bob");

    @Test
    void guardsWatchRulesAndJournalsKnowClientsByName() throws Exception {
        Watch<String, String> watch = Notes.NOTES.watch(ann, Span.key("ann"));
        ObjectClient.of(Notes.class, bob).write("hello");

        assertThat(watch.next(Duration.ZERO).changes()).hasSize(1);
        assertThat(Notes.NOTES.read(ann, Span.key("ann"), Bytes.EMPTY, 1).get().entries())
                .hasSize(1);
        assertThat(Journal.read(bob, 0).get().entries()).hasSize(1);
        assertThatThrownBy(() ->
                        Notes.NOTES.read(bob, Span.key("ann"), Bytes.EMPTY, 1).get())
                .hasMessageContaining("WatchRule");
        assertThatThrownBy(() -> Journal.read(ann, 0).get()).hasMessageContaining("may not read");
        assertThatThrownBy(() -> ObjectClient.of(Notes.class, unnamed).write(""))
                .hasMessageContaining("may not call");
    }

    /** A journal records only the caller's name, so a replay could not repeat such a call. */
    @Test
    void aMethodCannotLookNamesUp() {
        assertThatThrownBy(() -> ObjectClient.of(Notes.class, ann).nameOf(2))
                .hasMessageContaining("use Agreed.clientName");
    }
}
