package dev.quorate.objects.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.Limit;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ObjectSimulation;
import dev.quorate.objects.Prefix;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredSet;
import dev.quorate.simulator.Simulation;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the guide to objects says about several tables, and about loading data. */
class LibraryTest {
    public record Book(long id, String author, String title) {}

    record Credit(String author, long id) {}

    public interface Lending {
        void addAll(List<Book> books);

        @ReadOnly
        List<Book> by(String author);
    }

    static final class Catalogue {
        private final StoredMap<Long, Book> books;
        private final StoredSet<Credit> credits;

        Catalogue(StoredMap<Long, Book> books, StoredSet<Credit> credits) {
            this.books = books;
            this.credits = credits;
        }

        void add(Book book) {
            if (books.putIfAbsent(book.id(), book)) {
                credits.add(new Credit(book.author(), book.id()));
            }
        }

        List<Book> by(String author) {
            return credits.elements(Prefix.of(Credit.class, author), Span.all())
                    .limit(100)
                    .map(credit -> books.get(credit.id()).orElseThrow())
                    .toList();
        }
    }

    static final class Library implements Lending {
        private final StoredMap<Long, Book> books = new StoredMap<>();
        private final StoredSet<Credit> credits = new StoredSet<>();
        private final transient Catalogue catalogue = new Catalogue(books, credits);

        @Override
        public void addAll(List<Book> some) {
            some.forEach(catalogue::add);
        }

        @Override
        public List<Book> by(String author) {
            return catalogue.by(author);
        }
    }

    static final class WithoutTransient implements Runnable {
        private final StoredMap<Long, Book> books = new StoredMap<>();
        private final StoredSet<Credit> credits = new StoredSet<>();
        private final Catalogue catalogue = new Catalogue(books, credits);

        @Override
        public void run() {
            catalogue.add(new Book(0, "", ""));
        }
    }

    private static final List<Book> BOOKS = LongStream.range(0, 6000)
            .mapToObj(id -> new Book(id, "author " + id % 2000, "title " + id))
            .toList();

    private final LocalClient client = LocalClient.of(ObjectService.of(Lending.class, Library::new));
    private final Lending library = ObjectClient.of(Lending.class, client);

    private static void load(List<Book> books, BftClient client) {
        for (int from = 0; from < books.size(); from += 1000) {
            List<Book> batch = books.subList(from, Math.min(from + 1000, books.size()));
            ObjectClient.of(Lending.class, new CallKey("books from " + from).on(client))
                    .addAll(batch);
        }
    }

    @Test
    void aLoaderWorksInBatchesAndMayBeRerun() {
        assertThatThrownBy(() -> library.addAll(BOOKS)).hasMessageContaining("10000");

        load(BOOKS.subList(0, 2000), client);
        load(BOOKS, client);

        assertThat(library.by("author 7")).map(Book::id).containsExactly(7L, 2007L, 4007L);
    }

    @Test
    void aTestCanRaiseTheLimitOnTheSizeOfArguments() {
        List<Book> large = LongStream.range(0, 4)
                .mapToObj(id -> new Book(id, "ann", "a".repeat(500_000)))
                .toList();

        assertThatThrownBy(() -> library.addAll(large))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("maxOperationBytes");
        client.setLimit(Limit.MAX_OPERATION_BYTES, 4 << 20);
        client.setLimit(Limit.MAX_RESULT_BYTES, 4 << 20);
        library.addAll(large);
        assertThat(library.by("ann")).isEqualTo(large);
    }

    @Test
    void theErrorForAHelperNamesTheRemedy() {
        assertThatThrownBy(() -> ObjectService.of(Runnable.class, WithoutTransient::new))
                .hasMessageContaining("pass it to the helper's constructor, and make this field transient");
    }

    @Test
    @Tag("long")
    void aTransientHelperSurvivesRollbacksAndRestores() {
        Simulation simulation = ObjectSimulation.of(Lending.class, Library::new);
        simulation.requireHolds(2);
        assertThat(simulation.remarks()).isEmpty();
    }
}
