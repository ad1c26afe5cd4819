package dev.quorate.objects.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Limit;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.objects.Agreed;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ObjectSimulation;
import dev.quorate.objects.Prefix;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.Selection.Page;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredSet;
import dev.quorate.objects.evolution.Migrating;
import dev.quorate.objects.evolution.SinceVersion;
import dev.quorate.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What docs/build/tables.md and migrations.md say about indexes and helpers. */
class LibraryTest {
    public record Book(long id, String author, int year, Optional<String> isbn) {}

    record Credit(String author, int year) {}

    public interface Lending {
        void addAll(List<Book> books);

        @ReadOnly
        Page<Book> by(String author, Optional<String> cursor);

        @ReadOnly
        List<Book> from(int year);
    }

    static final class Catalogue {
        private final StoredMap<Long, Book> books = new StoredMap<>();
        private final StoredIndex<Credit, Long, Book> byCredit =
                books.indexBy(book -> new Credit(book.author(), book.year()));
        private final StoredIndex<String, Long, Book> byIsbn =
                books.uniqueIndexBy(book -> book.isbn().orElse(null));

        void add(Book book) {
            books.put(book.id(), book);
        }

        Page<Book> by(String author, Optional<String> cursor) {
            return byCredit.select(Prefix.of(Credit.class, author)).descending().page(cursor, 100);
        }

        long withIsbn() {
            return byIsbn.select(Span.all()).values().count();
        }
    }

    static final class Library implements Lending {
        private final Catalogue catalogue = new Catalogue();

        @Override
        public void addAll(List<Book> some) {
            some.forEach(catalogue::add);
            assert catalogue.withIsbn() <= catalogue.books.size();
        }

        @Override
        public Page<Book> by(String author, Optional<String> cursor) {
            return catalogue.by(author, cursor);
        }

        @Override
        public List<Book> from(int year) {
            return List.of();
        }
    }

    /** Its helper owns nothing, so it may be transient. */
    static final class Shelf implements Shelving {
        record Clerk(StoredSet<Long> ids) {}

        private final StoredSet<Long> ids = new StoredSet<>();
        private final transient Clerk clerk = new Clerk(ids);

        @Override
        public void accept(long id) {
            if (!clerk.ids().add(id)) {
                throw new IllegalStateException("shelved already");
            }
        }
    }

    public interface Shelving {
        void accept(long id);
    }

    record Edition(int year, long id) {}

    /** Version 0 keeps an index by hand, version 1 also declares one, and version 2 needs only that. */
    static final class Replacing implements Lending, Migrating {
        private final StoredMap<Long, Book> books = new StoredMap<>();
        private final StoredSet<Edition> editions = new StoredSet<>();
        private final Agreed agreed;

        @SinceVersion(1)
        private final StoredIndex<Integer, Long, Book> byYear = books.indexBy(Book::year);

        Replacing(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public void addAll(List<Book> some) {
            for (Book book : some) {
                if (books.putIfAbsent(book.id(), book) && agreed.serviceVersion() < 2) {
                    editions.add(new Edition(book.year(), book.id()));
                }
            }
        }

        @Override
        public List<Book> from(int year) {
            Stream<Book> found = byYear.isComplete()
                    ? byYear.equalTo(year).values()
                    : editions.elements(Prefix.of(Edition.class, year), Span.all())
                            .map(edition -> books.get(edition.id()).orElseThrow());
            return found.limit(100).toList();
        }

        @Override
        public void migrateToVersion(int version) {
            if (version == 2) {
                if (!byYear.isComplete()) {
                    throw new IllegalStateException("wait until byYear is complete");
                }
                editions.elements(Span.all()).forEach(editions::remove);
            }
        }

        @Override
        public Page<Book> by(String author, Optional<String> cursor) {
            return new Page<>(List.of(), Optional.empty());
        }
    }

    private static final List<Book> BOOKS = LongStream.range(0, 300)
            .mapToObj(id -> new Book(id, "author " + id % 2, 1700 + (int) id, Optional.empty()))
            .toList();

    private final LocalClient client = LocalClient.of(ObjectService.of(Lending.class, Library::new));
    private final Lending library = ObjectClient.of(Lending.class, client);

    @Test
    void aClientPagesThroughAnAuthorsBooksFromTheNewest() {
        library.addAll(BOOKS);
        Page<Book> first = library.by("author 1", Optional.empty());
        Page<Book> second = library.by("author 1", first.next());

        assertThat(first.rows()).hasSize(100).startsWith(BOOKS.getLast());
        assertThat(second.rows()).hasSize(50).endsWith(BOOKS.get(1));
        assertThat(second.next()).isEmpty();
    }

    @Test
    void aDeclaredIndexReplacesOneThatWasKeptByHand() throws Exception {
        ObjectService service = ObjectService.of(Lending.class, Replacing::new).serviceVersions(0, 2);
        AtomicInteger version = new AtomicInteger();
        LocalClient local = LocalClient.of(new ForwardingService(service) {
            @Override
            public int newestServiceVersion() {
                return version.get();
            }
        });
        Lending lending = ObjectClient.of(Lending.class, local);
        lending.addAll(BOOKS);

        service.migrateToVersion(version.incrementAndGet());
        assertThatThrownBy(() -> service.migrateToVersion(2)).hasMessageContaining("wait until");
        for (int step = 0; step < 12; step++) {
            assertThat(lending.from(1999)).containsExactly(BOOKS.getLast());
            local.advance(Duration.ofMillis(1));
        }
        service.migrateToVersion(version.incrementAndGet());
        assertThat(lending.from(1999)).containsExactly(BOOKS.getLast());
    }

    @Test
    void aTestCanRaiseTheLimitOnTheSizeOfArguments() {
        List<Book> large = LongStream.range(0, 600)
                .mapToObj(id -> new Book(id, "a".repeat(1900), 0, Optional.empty()))
                .toList();

        assertThatThrownBy(() -> library.addAll(large))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("maxOperationBytes");
        client.setLimit(Limit.MAX_OPERATION_BYTES, 4 << 20);
        library.addAll(large);
        assertThat(library.by("a".repeat(1900), Optional.empty()).rows())
                .isEqualTo(large.reversed().subList(0, 100));
    }

    @Test
    @Tag("long")
    void aHelpersIndexesSurviveRollbacksAndRestores() {
        Simulation simulation = ObjectSimulation.of(Lending.class, Library::new);
        simulation.requireHolds(2);
        assertThat(simulation.remarks()).isEmpty();
    }

    @Test
    @Tag("long")
    void aTransientHelperSurvivesRollbacksAndRestores() {
        Simulation simulation = ObjectSimulation.of(Shelving.class, Shelf::new);
        simulation.requireHolds(2);
        assertThat(simulation.remarks()).isEmpty();
    }
}
