package dev.quorate.operator;

import dev.quorate.objects.ClientNames;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.WatchRule;
import dev.quorate.objects.evolution.SinceVersion;
import dev.quorate.objects.journal.JournalRules;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A service for the commands that look at live data. Version 1 adds a unique index. Stored samples depend on it. */
@NullMarked
public interface Shelves {
    record Place(String room, int shelf) {}

    record Book(Place place, String isbn, @Nullable String note) {}

    void addAll(List<Book> books) throws TakenException;

    boolean remove(Place place);

    @ReadOnly
    Optional<Book> find(String isbn);

    @ReadOnly
    long countIn(String room);

    final class TakenException extends Exception {
        private static final long serialVersionUID = 1;

        public TakenException(String message) {
            super(message);
        }
    }

    static ObjectService service() {
        return ObjectService.of(Shelves.class, Library::new)
                .serviceVersions(0, 1)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(36_500))
                        .bytesPerClient(1 << 30)
                        .readableBy(ClientNames.anyOf("ops")));
    }

    final class Library implements Shelves {
        private final StoredMap<Place, Book> books = new StoredMap<>();
        private final StoredMap<String, Long> added =
                new StoredMap<>(WatchRule.<String>anyone().onlyFor(ClientNames.anyOf("web")));
        private final StoredIndex<String, Place, Book> byRoom =
                books.indexBy(book -> book.place().room());

        @SinceVersion(1)
        private final StoredIndex<String, Place, Book> byIsbn = books.uniqueIndexBy(Book::isbn);

        @Override
        public void addAll(List<Book> more) throws TakenException {
            for (Book book : more) {
                if (!books.putIfAbsent(book.place(), book)) {
                    throw new TakenException("shelf " + book.place().shelf() + " is taken");
                }
                added.merge(book.place().room(), 1L, Long::sum);
            }
        }

        @Override
        public boolean remove(Place place) {
            return books.remove(place);
        }

        @Override
        public Optional<Book> find(String isbn) {
            return byIsbn.equalTo(isbn).values().findFirst();
        }

        @Override
        public long countIn(String room) {
            return byRoom.equalTo(room).values().count();
        }
    }
}
