package dev.quorate.operator.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.CallKey;
import dev.quorate.core.ClientId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.DecodedCall;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.HostileRandom;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.objects.codec.UntypedWriter;
import dev.quorate.operator.cli.JsonText;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The commands have only shapes, and a gateway has classes. */
class UntypedTest {
    sealed interface Pay {}

    record Card(String number, Optional<Optional<Long>> limit) implements Pay {}

    enum Cash implements Pay {
        COINS,
        NOTES
    }

    record Numbers(boolean a, byte b, Short c, char d, int e, long f, float g, Double h, BigInteger i, BigDecimal j) {}

    record Times(
            Instant a,
            Duration b,
            LocalDate c,
            LocalTime d,
            LocalDateTime e,
            OffsetDateTime f,
            YearMonth g,
            Period h) {}

    record All(
            Numbers numbers,
            Times times,
            List<Pay> pays,
            SortedMap<String, byte[]> named,
            Map<UUID, Set<Cash>> keyed) {}

    @Test
    void bothWriteTheSameJson() throws IOException {
        Codec<All> codec = Codecs.of(All.class);
        Mapping mapping = new Mappings().of(All.class);
        for (int seed = 0; seed < 100; seed++) {
            All value = codec.sample(seed % 2 == 0 ? new Random(seed) : new HostileRandom(seed));
            if (value != null && value.named() != null) {
                value.named().keySet().removeIf(key -> !UTF_8.newEncoder().canEncode(key));
            }
            StringWriter text = new StringWriter();
            JsonText.write(
                    Untyped.read(
                            Shape.parse(codec.shape()),
                            new Codec.Source(CodedInputStream.newInstance(codec.encode(value)), false)),
                    text);
            assertThat(Json.read(withHalfPairs(text.toString())))
                    .isEqualTo(Json.read(Json.write(out -> mapping.write(value, out))));
        }
    }

    @Test
    void usualValuesAreRebuiltFromTheirJson() throws IOException {
        Codec<All> codec = Codecs.of(All.class);
        Shape shape = Shape.parse(codec.shape());
        for (int seed = 0; seed < 100; seed++) {
            byte[] bytes = codec.encode(codec.sample(new Random(seed)));
            Object json = JsonText.read(
                    JsonText.of(Untyped.read(shape, new Codec.Source(CodedInputStream.newInstance(bytes), false))));

            assertThat(Codec.bytesOf(out -> UntypedWriter.write(shape, json, out)))
                    .isEqualTo(bytes);
        }
    }

    @Test
    void aMapWhoseKeysCannotBeNamesIsAnArray() {
        for (String key : Arrays.asList(null, "\ud800", "twice")) {
            assertThat(Untyped.containerOf(
                            Shape.parse("Map<String, int>"), List.of(Arrays.asList(key, 1), List.of("twice", 2))))
                    .isInstanceOf(List.class);
        }
    }

    @Test
    void aHostileDescriptionLeavesTheCallAsBytes() {
        for (String shape : List.of("List<>", "List<int>", "R(" + "x".repeat(256) + " int, y int)", "int", "S{}")) {
            byte[] call = Codec.bytesOf(out -> {
                out.writeRawBytes("QORTCALL".getBytes(UTF_8));
                out.writeStringNoTag("A.b(" + shape + ")");
                out.writeRawBytes(new byte[] {1, 0});
                out.writeUInt32NoTag(Integer.MAX_VALUE);
            });
            ExecutedCall failed = new ExecutedCall(
                    0,
                    List.of(),
                    SequenceNumber.ZERO,
                    0,
                    Instant.EPOCH,
                    new ClientId(0),
                    Optional.empty(),
                    0,
                    Optional.empty(),
                    Bytes.wrap(call),
                    CallKey.Outcome.Kind.FAILED,
                    Bytes.EMPTY);
            assertThat(DecodedCall.of(failed).toMap()).containsOnlyKeys("method", "callBytes", "outcome");
        }
    }

    @Test
    void halfASurrogatePairIsPrintedAsBytes() {
        StringWriter text = new StringWriter();
        JsonText.write(List.of("a\ud83d", "\ud83d\ude00"), text);
        assertThat(text).hasToString("[{\"utf16Bytes\":\"AGHYPQ==\"},\"\\uD83D\\uDE00\"]");
    }

    /** A gateway writes half a surrogate pair as an escape. */
    private static String withHalfPairs(String json) {
        return Pattern.compile("\\{\"utf16Bytes\":\"(.*?)\"}").matcher(json).replaceAll(found -> {
            String hex = HexFormat.of().formatHex(Base64.getDecoder().decode(found.group(1)));
            return Matcher.quoteReplacement('"' + hex.replaceAll("....", "\\\\u$0") + '"');
        });
    }
}
