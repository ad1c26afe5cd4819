package dev.quorate.objects.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.CodedInputStream;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.evolution.Dropped;
import dev.quorate.objects.evolution.KnownAs;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.util.Arrays;
import java.util.Currency;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TimeAndMoneyTest {
    private static final OffsetDateTime NOON = OffsetDateTime.parse("1970-01-02T12:00+01:00");

    record Coupon(OffsetDateTime at, YearMonth month, Period term) {}

    record Price(BigDecimal bid, BigDecimal ask, YearMonth month, OffsetDateTime at) {}

    @Test
    void theFormatsStay() {
        Codec<Coupon> codec = Codecs.of(Coupon.class);
        Coupon coupon = new Coupon(NOON, YearMonth.of(2027, 3), Period.of(1, -2, 3));
        Price price = new Price(new BigDecimal("12.50"), new BigDecimal("-0.03"), coupon.month(), NOON);

        assertThat(codec.shape()).isEqualTo("Coupon(at time:OffsetDateTime, month time:YearMonth, term time:Period)");
        assertThat(Bytes.wrap(codec.encode(coupon)).toHex())
                .isEqualTo("01" + "010a0280809ec5a4e909a038" + "0103d61f06" + "0103020306");
        assertThat(codec.decode(codec.encode(coupon))).isEqualTo(coupon);
        assertThat(Bytes.wrap(KeyCodec.encodeByClass(price)).toHex())
                .isEqualTo("02800231323500" + "008000ccff" + "80000000000007eb8000000000000003" + "800000000001ec30"
                        + "8000000000000000" + "8000000000000e10");
    }

    @Test
    void keysSortInTheirNaturalOrderAndAreReadBack() {
        assertOrder(Stream.of(
                        "-1E+999", "-100", "-12.5", "-12", "-1.25", "-0.03", "0", "1E-1000", "0.1", "0.11", "9", "10",
                        "100.5")
                .map(BigDecimal::new)
                .toList());
        assertOrder(
                List.of(YearMonth.of(-1, 12), YearMonth.of(2027, 2), YearMonth.of(2027, 11), YearMonth.of(2028, 1)));
        assertOrder(List.of(
                OffsetDateTime.MIN,
                OffsetDateTime.parse("1970-01-02T11:00Z"),
                NOON,
                NOON.plusNanos(1),
                OffsetDateTime.parse("1970-01-02T11:30Z"),
                OffsetDateTime.MAX));
    }

    private static <T extends Comparable<T>> void assertOrder(List<T> sorted) {
        KeyCodec codec = KeyCodec.of(Codecs.of(sorted.get(0).getClass()));
        assertThat(sorted).isSorted();
        assertThat(sorted.stream().map(codec::encode).toList()).isSortedAccordingTo(Arrays::compareUnsigned);
        for (T key : sorted) {
            Object read = codec.read(ByteBuffer.wrap(codec.encode(key)));
            assertThat(read).isEqualTo(key instanceof BigDecimal number ? new BigDecimal(number.toPlainString()) : key);
        }
    }

    @Test
    void equalNumbersAreOneKey() {
        assertThat(KeyCodec.encodeByClass(new BigDecimal("1.50")))
                .isEqualTo(KeyCodec.encodeByClass(new BigDecimal("1.5")));
    }

    @Test
    void hugeNumbersAreNoKeys() {
        KeyCodec codec = KeyCodec.of(Codecs.of(BigDecimal.class));

        assertThatThrownBy(() -> codec.encode(new BigDecimal("1E+1000"))).hasMessageContaining("round it");
        assertThatThrownBy(() -> codec.encode(new BigDecimal(BigInteger.TEN.pow(3000), 3000)))
                .hasMessageContaining("round it");
        assertThatThrownBy(() -> codec.read(Bytes.fromHex("02ffff3100").unsafeBuffer()))
                .hasMessageContaining("round it");
    }

    @Test
    void aCurrencyIsRefusedWithThePublicException() {
        assertThatThrownBy(() -> Codecs.of(Currency.class))
                .isInstanceOf(dev.quorate.objects.UnfitException.class)
                .hasMessageContaining("use its code");
    }

    @KnownAs("Period")
    enum Rhythm {
        DAILY
    }

    record Plan(Rhythm rhythm, Period term, long cents) {}

    @KnownAs("Plan")
    @Dropped({"rhythm", "term"})
    record LaterPlan(long cents) {}

    @Test
    void anEnumThatIsNamedPeriodIsNotTakenForOne() throws IOException {
        Codec<Plan> earlier = Codecs.of(Plan.class);
        byte[] bytes = earlier.encode(new Plan(Rhythm.DAILY, Period.ofDays(-300), 7));
        Decoder<Object> later = Evolution.STRICT.decoder(
                Shape.parse(earlier.shape()), Codecs.of((java.lang.reflect.Type) LaterPlan.class));

        assertThat(later.read(new Codec.Source(CodedInputStream.newInstance(bytes), true)))
                .isEqualTo(new LaterPlan(7));
    }
}
