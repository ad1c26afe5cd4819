package dev.quorate.objects;

import static dev.quorate.objects.Register.block;
import static dev.quorate.objects.Register.ids;
import static dev.quorate.objects.Register.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.InvocationException;
import dev.quorate.objects.Register.Block;
import dev.quorate.objects.Register.Holding;
import dev.quorate.objects.Selection.Page;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StoredIndexTest {
    public interface Queries extends Register {
        @ReadOnly
        List<Long> between(String account, int firstDay, int lastDay, boolean descends);

        @ReadOnly
        List<Long> after(String account);

        @ReadOnly
        List<Optional<Long>> around(String account, long id);

        @ReadOnly
        Page<Long> page(String account, Optional<String> cursor, int limit, boolean descends);

        @ReadOnly
        Page<Block> all(Optional<String> cursor, int limit);

        @ReadOnly
        List<Long> serials();

        void putAndFail(long id, Block block);

        boolean tryToPut(long id, Block block);

        /** Each row that it moves also removes the next one. */
        List<Long> moveAll(String from, String to);
    }

    static final class Book extends Register.Plain implements Queries {
        private final StoredIndex<String, Long, Block> byAccount = blocks.indexBy(Block::account);
        private final StoredIndex<Holding, Long, Block> byDay =
                blocks.indexBy(block -> new Holding(block.account(), block.day()));
        private final StoredIndex<String, Long, Block> bySerial =
                blocks.uniqueIndexBy(block -> block.serial().orElse(null));

        @Override
        public List<Long> find(String account) {
            return ids(byAccount.equalTo(account));
        }

        @Override
        public List<Long> between(String account, int firstDay, int lastDay, boolean descends) {
            Selection<Long, Block> rows =
                    byDay.select(Span.from(new Holding(account, firstDay)).through(new Holding(account, lastDay)));
            return ids(descends ? rows.descending() : rows);
        }

        @Override
        public List<Long> after(String account) {
            return ids(byAccount.select(Span.after(account)));
        }

        @Override
        public List<Optional<Long>> around(String account, long id) {
            return Stream.of(
                            byAccount.first(),
                            byAccount.floor(account),
                            byAccount.ceiling(account),
                            byAccount.last(),
                            blocks.first(),
                            blocks.floor(id),
                            blocks.ceiling(id),
                            blocks.last())
                    .map(entry -> entry.map(Map.Entry::getKey))
                    .toList();
        }

        @Override
        public Page<Long> page(String account, Optional<String> cursor, int limit, boolean descends) {
            Selection<Long, Block> rows = byDay.select(Prefix.of(Holding.class, account));
            return (descends ? rows.descending() : rows).page(cursor, limit, (id, _) -> id);
        }

        @Override
        public Page<Block> all(Optional<String> cursor, int limit) {
            return blocks.select(Span.all()).page(cursor, limit);
        }

        @Override
        public List<Long> serials() {
            return ids(bySerial.select(Span.all()));
        }

        @Override
        public void putAndFail(long id, Block block) {
            blocks.put(id, block);
            throw new IllegalStateException();
        }

        @Override
        public boolean tryToPut(long id, Block block) {
            try {
                blocks.put(id, block);
                return true;
            } catch (UnfitException e) {
                return false;
            }
        }

        @Override
        public List<Long> moveAll(String from, String to) {
            List<Long> moved = new ArrayList<>();
            byAccount.equalTo(from).entries().forEach(entry -> {
                blocks.put(entry.getKey(), block(to, 0));
                blocks.remove(entry.getKey() + 1);
                moved.add(entry.getKey());
            });
            return moved;
        }
    }

    private final Queries book =
            ObjectClient.of(Queries.class, LocalClient.of(ObjectService.of(Queries.class, Book::new)));

    private void fill() {
        book.addAll(List.of(block("b", 3), block("a", 9), block("b", 1), block("bb", 2), block("b", 2), block("d", 0)));
    }

    @Test
    void everyWriteKeepsAnIndexEqualToItsFunction() {
        Random random = new Random(1);
        Map<Long, String> model = new TreeMap<>();
        for (int step = 0; step < 300; step++) {
            long id = random.nextInt(12);
            String account = "a".repeat(random.nextInt(4));
            switch (random.nextInt(4)) {
                case 0 -> assertThat(book.remove(id)).isEqualTo(model.remove(id) != null);
                case 1 ->
                    assertThatThrownBy(() -> book.putAndFail(id, block(account, 0)))
                            .isInstanceOf(InvocationException.class);
                default -> {
                    book.put(id, block(account, step));
                    model.put(id, account);
                }
            }
            assertThat(book.find(account))
                    .isEqualTo(model.keySet().stream()
                            .filter(key -> model.get(key).equals(account))
                            .toList());
        }
    }

    @Test
    void aRangeIncludesOrExcludesAllRowsOfItsBounds() {
        fill();

        assertThat(book.between("b", 2, 3, false)).containsExactly(4L, 0L);
        assertThat(book.between("b", 1, 2, true)).containsExactly(4L, 2L);
        assertThat(book.after("b")).containsExactly(3L, 5L);
    }

    @Test
    void mapsAndIndexesGiveTheirEndsAndNeighbours() {
        assertThat(book.around("b", 0)).containsOnly(Optional.empty());
        fill();
        book.remove(3);

        assertThat(book.around("b", 3))
                .extracting(Optional::orElseThrow)
                .containsExactly(1L, 4L, 0L, 5L, 0L, 2L, 4L, 5L);
    }

    @Test
    void pagesFollowEachOtherInBothDirections() {
        fill();
        Page<Long> up = book.page("b", Optional.empty(), 2, false);
        Page<Long> down = book.page("b", Optional.empty(), 1, true);

        assertThat(up.rows()).containsExactly(2L, 4L);
        assertThat(book.page("b", up.next(), 1, false)).isEqualTo(new Page<>(List.of(0L), Optional.empty()));
        assertThat(down.rows()).containsExactly(0L);
        assertThat(book.page("b", down.next(), 9, true).rows()).containsExactly(4L, 2L);
        assertThat(book.all(book.all(Optional.empty(), 5).next(), 5).rows()).containsExactly(block("d", 0));
    }

    @Test
    void aForgedCursorNeverLeadsOutsideItsQuery() {
        fill();
        byte[] real = Base64.getUrlDecoder()
                .decode(book.page("b", Optional.empty(), 1, false).next().orElseThrow());
        Random random = new Random(1);
        for (int attempt = 0; attempt < 300; attempt++) {
            byte[] forged = Arrays.copyOf(real, 1 + random.nextInt(real.length + 2));
            forged[random.nextInt(forged.length)] += (byte) (random.nextInt(5) - 2);
            try {
                Optional<String> cursor = Optional.of(Base64.getUrlEncoder().encodeToString(forged));
                assertThat(book.page("b", cursor, 9, random.nextBoolean()).rows())
                        .isSubsetOf(0L, 2L, 4L);
            } catch (InvocationException e) {
                assertThat(e).hasMessageContaining("the cursor is not one of this query");
            }
        }
        for (String cursor : List.of("", "?", "A".repeat(4000))) {
            assertThatThrownBy(() -> book.page("b", Optional.of(cursor), 1, false))
                    .hasMessageContaining("the cursor is not");
        }
        assertThatThrownBy(() -> book.page("b", Optional.empty(), 0, false)).hasMessageContaining("at least 1");
    }

    @Test
    void aUniqueIndexRefusesASecondRowAndLeavesOutNulls() {
        fill();
        book.put(10, numbered("x"));
        book.put(10, numbered("x"));

        assertThatThrownBy(() -> book.put(11, numbered("x"))).hasMessageContaining("Queries.bySerial is unique");
        assertThat(book.tryToPut(0, numbered("x"))).isFalse();
        assertThat(book.find("b")).containsExactly(0L, 2L, 4L);

        book.put(10, numbered("xy"));
        book.put(11, numbered("x"));
        assertThat(book.serials()).containsExactly(11L, 10L);
    }

    @Test
    void aSearchKeyThatIsTooLongChangesNothing() {
        assertThat(book.tryToPut(1, block("a".repeat(2035), 0))).isFalse();
        assertThat(book.size()).isZero();
    }

    @Test
    void aStreamOmitsRowsThatHaveLeftMeanwhile() {
        book.addAll(Collections.nCopies(4, block("a", 0)));

        assertThat(book.moveAll("a", "b")).containsExactly(0L, 2L);
        assertThat(book.find("b")).containsExactly(0L, 2L);
    }

    static final class ByField extends Register.Plain {
        private int offset;
        final StoredIndex<Integer, Long, Block> index = blocks.indexBy(block -> block.day() + offset++);
    }

    static final class OfNoField extends Register.Plain {
        final StoredIndex<String, Long, Block> index = new StoredMap<Long, Block>().indexBy(Block::account);
    }

    @Test
    void aFunctionOfMoreThanTheRowIsRefused() {
        assertThatThrownBy(() -> ObjectService.of(Register.class, ByField::new))
                .hasMessageContaining("on the row alone");
        assertThatThrownBy(() -> ObjectService.of(Register.class, OfNoField::new))
                .hasMessageContaining("no field of this object");
    }
}
