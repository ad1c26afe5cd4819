package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.Guarded;
import dev.quorate.objects.Loader;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.UnfitException;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/build/from-sql.md, with a real PostgreSQL. */
@Tag("long")
class SqlGuideTest {
    private static final String TABLE = """
        psql -q <<'END'
        create table books (id bigint primary key, title text not null, price numeric not null, added timestamptz not null, note text);
        insert into books select 9007199254740000 + n, E'"\\u00e9\\\\ \\n\\U0001F600' || n, n / 100.0,
          timestamptz '2030-01-31 12:00+01' + n * interval '250 microseconds', nullif(n % 3, 0) from generate_series(0, 4999) n;
        END
        """;

    @NullMarked
    public record Book(
            long id,
            String title,
            BigDecimal price,
            Instant added,
            @Nullable String note) {}

    public interface Lending {
        void addAll(List<Book> books);
    }

    static final class Library implements Lending, Guarded {
        private final StoredMap<Long, Book> books = new StoredMap<>();

        @Override
        public boolean admits(ClientId client, String method) {
            return !method.equals("addAll") || client.value() == 0;
        }

        @Override
        public void addAll(List<Book> more) {
            for (Book book : more) {
                if (!books.putIfAbsent(book.id(), book)) {
                    throw new UnfitException("the id is taken");
                }
            }
        }
    }

    @TempDir
    private Path dir;

    private static ObjectService service() {
        return ObjectService.of(Lending.class, Library::new);
    }

    /** The guide's {@code ./library}. */
    public static void main(String[] args) {
        System.exit(OperatorCommand.execute("library", SqlGuideTest::service, args));
    }

    @Test
    void aTableArrivesWholeAndAMissingRowIsNoticed() throws Exception {
        List.of("pg_virtualenv", "jq").forEach(Programs::assumeInstalled);
        List<String> steps =
                Sources.groups("(?s)```sh\n(.*?)```", Sources.read(Sources.ROOT.resolve("docs/build/from-sql.md")));
        String program = Programs.java(
                        SqlGuideTest.class, List.of("-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED"))
                .command()
                .stream()
                .collect(Collectors.joining("' '", "#!/bin/sh\nexec '", "' \"$@\"\n"));
        Files.setPosixFilePermissions(
                Files.writeString(dir.resolve("library"), program), PosixFilePermissions.fromString("rwx------"));

        try (TestCluster cluster = TestCluster.of(SqlGuideTest::service)
                .folder(dir.resolve("data"))
                .open()) {
            cluster.change(change -> change.mayBackUp(new ClientId(0), true));
            assertThat(shell(TABLE + String.join("", steps))).contains("loaded 5000 of 5000 rows", "whole");

            BftClient client = cluster.client(0);
            List<Book> books = List.of(new Book(1, "", BigDecimal.ONE, Instant.EPOCH, null));
            Loader.of(Lending.class, Lending::addAll).load(client, books, dir.resolve("books.progress"));
            assertThat(shell(steps.getLast() + "true")).contains("differ").doesNotContain("whole");
        }
    }

    private String shell(String script) throws IOException {
        Files.writeString(dir.resolve("steps.sh"), script);
        return Programs.run(
                new ProcessBuilder("pg_virtualenv", "-t", "-c", "--encoding=UTF8 --locale=C", "bash", "steps.sh")
                        .directory(dir.toFile()));
    }
}
