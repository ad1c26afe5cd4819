package dev.quorate.objects.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.objects.UnfitException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyCodecTest {
    enum Size {
        SMALL,
        LARGE
    }

    record Key(String text, int number, Size size, Instant at, UUID id, LocalDateTime local, String last) {}

    private static final Comparator<Key> ORDER = Comparator.comparing(Key::text)
            .thenComparingInt(Key::number)
            .thenComparing(key -> key.size().name())
            .thenComparing(Key::at)
            .thenComparing(Key::id)
            .thenComparing(Key::local)
            .thenComparing(Key::last);

    /** Both sides of every border between the lengths of a unit, and halves of surrogate pairs. */
    private static final char[] UNITS = {0, 1, 0x7e, 0x7f, 0xff, 0x3ffe, 0x3fff, 0xd800, 0xdc00, 0xe000, 0xfffe, 0xffff
    };

    private final KeyCodec codec = KeyCodec.of(Codecs.of(Key.class));

    @Test
    void bytesSortAsKeysDoAndAreReadBack() {
        Random random = new Random(1);
        List<Key> keys =
                Stream.generate(() -> key(random)).limit(20_000).sorted(ORDER).toList();

        for (int i = 1; i < keys.size(); i++) {
            byte[] bytes = codec.encode(keys.get(i));
            assertThat(Integer.signum(Arrays.compareUnsigned(codec.encode(keys.get(i - 1)), bytes)))
                    .isEqualTo(Integer.signum(ORDER.compare(keys.get(i - 1), keys.get(i))));
            assertThat(codec.read(ByteBuffer.wrap(bytes))).isEqualTo(keys.get(i));
        }
    }

    /** No service is refused for these types, so their stored order must be the natural one. */
    @ParameterizedTest
    @ValueSource(
            classes = {
                String.class,
                Boolean.class,
                Character.class,
                Byte.class,
                Short.class,
                Integer.class,
                Long.class,
                BigDecimal.class,
                UUID.class,
                Instant.class,
                Duration.class,
                LocalDate.class,
                LocalTime.class,
                LocalDateTime.class,
                OffsetDateTime.class,
                YearMonth.class
            })
    <T extends Comparable<T>> void aBuiltInTypeSortsAsItsCompareToDoes(Class<T> type) {
        Codec<T> values = Codecs.of(type);
        KeyCodec keys = KeyCodec.of(values);
        Random random = new HostileRandom(1);
        SortedMap<byte[], T> stored = new TreeMap<>(Arrays::compareUnsigned);
        SortedSet<T> natural = new TreeSet<>();
        for (int i = 0; i < 500; i++) {
            T key = values.sample(random);
            try {
                stored.put(keys.encode(key), key);
                natural.add(key);
            } catch (UnfitException e) {
                // Null, or a decimal that is too large for a key.
            }
        }

        assertThat(KeyCodec.unnaturalOrder(values)).isEmpty();
        assertThat(stored.values())
                .hasSizeGreaterThan(1)
                .usingElementComparator(Comparator.<T>naturalOrder())
                .containsExactlyElementsOf(natural);
    }

    @Test
    void arraysSortAsUnsignedBytes() {
        KeyCodec arrays = KeyCodec.of(Codecs.of(byte[].class));
        List<byte[]> sorted = List.of(new byte[0], new byte[1], new byte[2], new byte[] {127}, new byte[] {-1});

        assertThat(sorted.stream().map(arrays::encode).toList()).isSortedAccordingTo(Arrays::compareUnsigned);
        assertThat(arrays.read(ByteBuffer.wrap(arrays.encode(new byte[] {0, -1}))))
                .isEqualTo(new byte[] {0, -1});
    }

    private static Key key(Random random) {
        return new Key(
                text(random),
                one(random, Integer.MIN_VALUE, -1, Integer.MAX_VALUE),
                one(random, Size.SMALL, Size.LARGE),
                one(random, Instant.MIN, Instant.EPOCH.minusNanos(1), Instant.MAX),
                new UUID(one(random, -1L, 1L), one(random, -1L, 1L)),
                one(random, LocalDateTime.MIN, LocalDateTime.MAX),
                text(random));
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(3); left > 0; left--) {
            text.append(UNITS[random.nextInt(UNITS.length)]);
        }
        return text.toString();
    }

    @SafeVarargs
    private static <T> T one(Random random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
