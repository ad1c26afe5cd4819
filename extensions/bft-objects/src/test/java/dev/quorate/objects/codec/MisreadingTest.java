package dev.quorate.objects.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.CodedInputStream;
import dev.quorate.objects.evolution.ConvertedBy;
import dev.quorate.objects.evolution.Dropped;
import dev.quorate.objects.evolution.KnownAs;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Changes that would give a stored value another meaning are refused. */
class MisreadingTest {
    private static <T> T read(Object value, Class<T> type) throws IOException {
        Codec<Object> writer = Codecs.of((Type) value.getClass());
        return Evolution.STRICT
                .decoder(Shape.parse(Shape.of(writer).toString()), Codecs.of(type))
                .read(new Codec.Source(CodedInputStream.newInstance(writer.encode(value)), false));
    }

    sealed interface Event permits Door.Opened, Account.Opened {}

    interface Door {
        record Opened(String name) implements Event {}
    }

    interface Account {
        record Opened(String name) implements Event {}
    }

    record Logged(Event event) {}

    @KnownAs("Event")
    sealed interface Later {
        record Opened(String name) implements Later {}
    }

    @KnownAs("Logged")
    record LoggedLater(Later event) {}

    @Test
    void permittedTypesOfOneNameAreNotConfused() throws IOException {
        Logged logged = new Logged(new Account.Opened("ann"));

        assertThat(read(logged, Logged.class)).isEqualTo(logged);
        assertThatThrownBy(() -> read(logged, LoggedLater.class)).hasMessageContaining("two types named Opened");
    }

    record Price(int amount) {}

    static final class FromCents implements Function<Long, String> {
        @Override
        public String apply(Long cents) {
            return cents + " cents";
        }
    }

    static final class FromEuros implements Function<Integer, String> {
        @Override
        public String apply(Integer euros) {
            return euros + " euros";
        }
    }

    @KnownAs("Price")
    record Worded(
            @ConvertedBy({FromCents.class, FromEuros.class}) String amount) {}

    @Test
    void theConverterForTheWrittenTypeComesFirst() throws IOException {
        assertThat(read(new Price(5), Worded.class)).isEqualTo(new Worded("5 euros"));
    }

    @KnownAs("Price")
    record InCents(long amount) {}

    static final class ToEuros implements Function<InCents, Labelled> {
        @Override
        public Labelled apply(InCents cents) {
            return new Labelled((int) (cents.amount() / 100), Optional.empty());
        }
    }

    /** The third version. The second, {@link Price}, was in euros already. */
    @KnownAs("Price")
    @ConvertedBy(ToEuros.class)
    record Labelled(int amount, Optional<String> label) {}

    @Test
    void aValueIsNotConvertedTwice() throws IOException {
        assertThat(read(new InCents(500), Labelled.class).amount()).isEqualTo(5);
        assertThatThrownBy(() -> read(new Price(5), Labelled.class))
                .hasMessageContaining("Price(amount int) can be read in several ways");
    }

    static final class Tenfold implements Function<Long, Long> {
        @Override
        public Long apply(Long cents) {
            return cents * 10;
        }
    }

    record InMills(@ConvertedBy(Tenfold.class) long amount) {}

    @ConvertedBy(Tenfold.class)
    record Box<T>(T content) {}

    record Boxes(List<Box<String>> boxes) {}

    @Test
    void aConverterThatWouldNeverRunIsRefused() {
        assertThatThrownBy(() -> Codecs.of(InMills.class)).hasMessageContaining("takes the type that it returns");
        assertThatThrownBy(() -> Codecs.of(Boxes.class)).hasMessageContaining("has to implement");
    }

    @Dropped("amount")
    record Reused(int amount) {}

    @Test
    void aDroppedNameIsNotUsedAgain() {
        assertThatThrownBy(() -> Codecs.of(Reused.class)).hasMessageContaining("amount is in @Dropped");
    }

    record Transfer(String from, String to) {}

    @KnownAs("Transfer")
    record Reordered(String to, String from, int fee) {
        Reordered(String from, String to) {
            this(to, from, 0);
        }
    }

    @KnownAs("Transfer")
    record Noted(String from, String to, String note) {
        Noted(String to, String note) {
            this("bank", to, note);
        }
    }

    @Test
    void aConstructorThatTakesOtherComponentsGivesNoDefaults() {
        for (Class<?> type : List.of(Reordered.class, Noted.class)) {
            assertThatThrownBy(() -> read(new Transfer("ann", "bob"), type)).hasMessageContaining("in their order");
        }
    }

    record Seat(int row, int number) implements Comparable<Seat> {
        @Override
        public int compareTo(Seat other) {
            return row == other.row ? Integer.compare(number, other.number) : Integer.compare(row, other.row);
        }
    }

    record Plan(Map<Seat, String> guests) {}

    @KnownAs("Seat")
    @Dropped("number")
    record Row(int row) implements Comparable<Row> {
        @Override
        public int compareTo(Row other) {
            return Integer.compare(row, other.row);
        }
    }

    @KnownAs("Plan")
    record RowPlan(Map<Row, String> guests) {}

    @Test
    void keysThatBecomeEqualLoseNoEntry() throws IOException {
        assertThat(read(new Plan(Map.of(new Seat(1, 1), "ann", new Seat(2, 1), "bob")), RowPlan.class)
                        .guests())
                .hasSize(2);
        assertThatThrownBy(() -> read(new Plan(Map.of(new Seat(1, 1), "ann", new Seat(1, 2), "bob")), RowPlan.class))
                .hasMessageContaining("equal keys");
    }

    @Test
    void aStoredShapeMayHaveAnyLength() {
        assertThat(Shape.parse("x".repeat(300_000)).name()).hasSize(300_000);
    }
}
