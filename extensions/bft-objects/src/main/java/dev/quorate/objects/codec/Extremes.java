package dev.quorate.objects.codec;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The values of {@link Scalars} that programs tend to forget. */
final class Extremes {
    private static final int LONG_TEXT = 300;

    /** "Aa" and "BB" have the same hash code. The case of "I" and "i" depends on the locale, and the bytes of an accent on the charset. */
    private static final List<Object> ALL = List.of(
            Byte.MIN_VALUE,
            Byte.MAX_VALUE,
            (byte) -1,
            Short.MIN_VALUE,
            Short.MAX_VALUE,
            (short) -1,
            Character.MIN_VALUE,
            Character.MAX_VALUE,
            Character.MIN_SURROGATE,
            Integer.MIN_VALUE,
            Integer.MAX_VALUE,
            -1,
            48,
            Long.MIN_VALUE,
            Long.MAX_VALUE,
            -1L,
            48L,
            Float.NaN,
            Float.NEGATIVE_INFINITY,
            Float.MAX_VALUE,
            -0f,
            Double.NaN,
            Double.NEGATIVE_INFINITY,
            Double.MAX_VALUE,
            -0d,
            "",
            " ",
            "A",
            "Aa",
            "BB",
            "-1",
            "ann@example.org",
            "In\u00e9s Li",
            "I\u00f1igo \u20ac",
            "Ii\u00df\n\0" + Character.MIN_SURROGATE,
            "x".repeat(LONG_TEXT),
            BigInteger.valueOf(-1),
            BigInteger.TWO.pow(200),
            new BigDecimal("-1"),
            new BigDecimal("1.0"),
            new BigDecimal("1E+100"),
            new BigDecimal("1E-100"),
            Instant.MIN,
            Instant.MAX,
            Instant.EPOCH,
            Duration.ZERO,
            Duration.ofNanos(-1),
            Duration.ofSeconds(Long.MAX_VALUE),
            LocalDate.MIN,
            LocalDate.MAX,
            LocalTime.MAX,
            LocalDateTime.MIN,
            LocalDateTime.MAX,
            OffsetDateTime.MIN,
            OffsetDateTime.MAX,
            YearMonth.of(Year.MAX_VALUE, 12),
            Period.of(Integer.MAX_VALUE, -1, Integer.MIN_VALUE),
            new UUID(-1, -1),
            new UUID(Long.MIN_VALUE, 0));

    private Extremes() {}

    /** Draws as {@code ordinary} does, but half of the values are extremes for a {@link HostileRandom}. */
    static <T> Function<RandomGenerator, T> beside(Class<T> type, Function<RandomGenerator, ? extends T> ordinary) {
        List<T> extremes = ALL.stream().filter(type::isInstance).map(type::cast).toList();
        return random -> !extremes.isEmpty() && HostileRandom.strikes(random, 2)
                ? extremes.get(random.nextInt(extremes.size()))
                : ordinary.apply(random);
    }

    /** The length of a {@code byte[]}. */
    static int length(RandomGenerator random, int ordinary) {
        return HostileRandom.strikes(random, 4) ? LONG_TEXT : ordinary;
    }
}
