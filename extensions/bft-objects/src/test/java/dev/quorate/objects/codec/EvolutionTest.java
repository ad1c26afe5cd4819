package dev.quorate.objects.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.CodedInputStream;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.evolution.ConvertedBy;
import dev.quorate.objects.evolution.Dropped;
import dev.quorate.objects.evolution.KnownAs;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Values that one version writes and another reads. */
class EvolutionTest {
    private static <A, B> B read(Evolution evolution, Class<A> written, A value, Class<B> type) throws IOException {
        Codec<A> writer = Codecs.of(written);
        CodedInputStream in = CodedInputStream.newInstance(writer.encode(value));
        B read = evolution
                .decoder(Shape.parse(Shape.of(writer).toString()), Codecs.of(type))
                .read(new Codec.Source(in, false));
        assertThat(in.isAtEnd()).isTrue();
        return read;
    }

    private static void isRefused(Class<?> written, Class<?> type, String reason) {
        assertThatThrownBy(() -> Evolution.STRICT.decoder(Shape.of(Codecs.of(written)), Codecs.of(type)))
                .isInstanceOf(UnfitException.class)
                .hasMessageContaining(reason);
    }

    record Order(String to, int cents) {}

    @KnownAs("Order")
    record Grown(Optional<UUID> id, long cents, String note, String to) {
        Grown(Optional<UUID> id, long cents, String to) {
            this(id, cents, "none", to);
        }
    }

    @Test
    void componentsAreMatchedByNameAndGetDefaults() throws IOException {
        assertThat(read(Evolution.STRICT, Order.class, new Order("ann", -5), Grown.class))
                .isEqualTo(new Grown(Optional.empty(), -5, "none", "ann"));
    }

    @KnownAs("Order")
    record Noted(String to, int cents, String note) {}

    @KnownAs("Order")
    record Renamed(String payee, int cents) {}

    @KnownAs("Order")
    record Narrow(String to, short cents) {}

    @KnownAs("Order")
    record Boxed(String to, Integer cents) {}

    record Invoice(String to, int cents) {}

    @Test
    void whatWouldBeLostOrInventedIsRefused() {
        isRefused(Order.class, Noted.class, "Noted has no default for note");
        isRefused(Order.class, Renamed.class, "Renamed has no component to any more");
        isRefused(Order.class, Narrow.class, "Narrow.cents: it was int, and is short now");
        isRefused(Boxed.class, Order.class, "Order.cents: it was Integer, and is int now");
        isRefused(Order.class, Invoice.class, "rename it with @KnownAs");
    }

    record Money(long cents, String currency) {}

    static final class FromCents implements Function<Long, Money> {
        @Override
        public Money apply(Long cents) {
            return new Money(cents, "EUR");
        }
    }

    @KnownAs("Order")
    record Converted(
            @KnownAs("to") String payee,
            @KnownAs("cents") @ConvertedBy(FromCents.class) Money amount) {}

    static final class Tenfold implements Function<Integer, Long> {
        @Override
        public Long apply(Integer cents) {
            return cents * 10L;
        }
    }

    @KnownAs("Order")
    record Finer(
            String to,
            @KnownAs("cents") @ConvertedBy(Tenfold.class) long mills) {}

    static final class FromOrder implements Function<Order, Payment> {
        @Override
        public Payment apply(Order order) {
            return new Payment(order.to() + order.cents());
        }
    }

    @ConvertedBy(FromOrder.class)
    record Payment(String text) {}

    @Test
    void renamesAndConversionsAreDeclared() throws IOException {
        Order order = new Order("ann", 5);
        assertThat(read(Evolution.STRICT, Order.class, order, Converted.class))
                .isEqualTo(new Converted("ann", new Money(5, "EUR")));
        assertThat(read(Evolution.STRICT, Order.class, order, Payment.class)).isEqualTo(new Payment("ann5"));
        assertThat(read(Evolution.STRICT, Order.class, null, Payment.class)).isNull();
    }

    @Test
    void aConverterComesBeforeWideningAndAppliesOnce() throws IOException {
        Finer finer = read(Evolution.STRICT, Order.class, new Order("ann", 5), Finer.class);

        assertThat(finer.mills()).isEqualTo(50);
        assertThat(read(Evolution.STRICT, Finer.class, finer, Finer.class)).isEqualTo(finer);
    }

    enum Status {
        OPEN,
        PAID
    }

    @KnownAs("Status")
    enum Stage {
        HELD,
        @KnownAs("PAID")
        SETTLED,
        OPEN
    }

    sealed interface Event {
        record Opened(Status status) implements Event {}

        record Closed() implements Event {}
    }

    @KnownAs("Event")
    sealed interface Later {
        record Held(int days) implements Later {}

        record Closed() implements Later {}

        record Opened(Stage status) implements Later {}
    }

    @Test
    void constantsAndPermittedTypesMayBeAddedAnywhere() throws IOException {
        assertThat(read(Evolution.STRICT, Event.class, new Event.Opened(Status.PAID), Later.class))
                .isEqualTo(new Later.Opened(Stage.SETTLED));
        isRefused(Stage.class, Status.class, "no longer has the constant HELD");
        isRefused(Later.class, Event.class, "Event does not permit Held");
    }

    @Test
    void anEarlierClientFailsOnlyAtWhatItCannotMake() throws IOException {
        assertThat(read(Evolution.LENIENT, Later.class, new Later.Closed(), Event.class))
                .isEqualTo(new Event.Closed());
        assertThatThrownBy(() -> read(Evolution.LENIENT, Later.class, new Later.Held(1), Event.class))
                .hasMessageContaining("does not permit Held");
    }

    @KnownAs("Order")
    record Rich(
            Map<String, List<Optional<Event>>> history,
            String to,
            Status status,
            BigDecimal rate,
            Optional<Split> inner,
            int cents) {}

    record Split(List<Long> parts, double share) {}

    @KnownAs("Order")
    @Dropped({"history", "status", "rate", "inner"})
    record Lean(String to, int cents) {}

    @Test
    void valuesOfEveryShapeAreSkipped() throws IOException {
        Rich rich = new Rich(
                Map.of("k", Arrays.asList(Optional.of(new Event.Opened(Status.OPEN)), Optional.empty(), null)),
                "ann",
                Status.PAID,
                BigDecimal.TEN,
                Optional.of(new Split(List.of(1L, 2L), 0.5)),
                7);

        assertThat(read(Evolution.STRICT, Rich.class, rich, Lean.class)).isEqualTo(new Lean("ann", 7));
        assertThat(read(Evolution.LENIENT, Rich.class, rich, Order.class)).isEqualTo(new Order("ann", 7));
        assertThat(read(Evolution.STRICT, Rich.class, rich, Rich.class)).isEqualTo(rich);
    }

    @Test
    void aHostileShapeIsRefusedOrParsed() {
        String text = Shape.of(Codecs.of(Rich.class)).toString();
        assertThat(Shape.parse(text).withoutConstants())
                .hasToString(Codecs.of(Rich.class).shape());
        assertThatThrownBy(() -> Shape.parse("List<".repeat(10_000))).hasMessageContaining("nested");

        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 5_000; i++) {
            StringBuilder changed = new StringBuilder(text);
            int at = random.nextInt(text.length());
            int from = random.nextInt(text.length() - 8);
            changed.replace(at, at + random.nextInt(8), text.substring(from, from + random.nextInt(8)));
            try {
                Evolution.STRICT.decoder(Shape.parse(changed.toString()), Codecs.of(Lean.class));
            } catch (UnfitException e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(2_000, 4_999);
    }
}
