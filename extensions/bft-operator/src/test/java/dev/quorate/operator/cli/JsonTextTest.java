package dev.quorate.operator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.Untyped;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonTextTest {
    /** The first two are how Java 17 and Java 19 print these numbers. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            true  | [1.23456792E8, 1.9999999999999998E23, 7, "7"]
            true  | [1.2345679E8, 2.0E23, 7, "7"]
            false | [1.2345680E8, 2.0E23, 7, "7"]
            false | [1.2345679E8, 2.1E23, 7, "7"]
            false | ["1.2345679E8", 2.0E23, 7, "7"]
            false | [1.2345679E8, 2.0E23, "7", "7"]
            false | [1.2345679E8, 2.0E23, 7, 7]
            false | [1.2345679E8, 2.0E23, 7]
            """)
    void numbersAreComparedByValueAndNeverWithStrings(boolean isSame, String json) {
        List<Object> numbers = List.of(Float.valueOf("123456789"), Double.valueOf("2E23"), 7, 7L);
        assertThat(JsonText.represents("{\"all\": " + json + "}", Map.of("all", numbers)))
                .isEqualTo(isSame);
    }

    @Test
    void sortingWithoutTheTextGivesWhatReadingItGives() {
        Map<String, Object> members = Untyped.object(
                "text", Arrays.asList("", "\"\u20ac\ud83d\ude42\n", "half \ud83d", null, true),
                "numbers",
                        List.of(
                                (byte) -1,
                                (short) 2,
                                3,
                                Long.MIN_VALUE,
                                1.1f,
                                -0.0,
                                Double.valueOf("2E23"),
                                Double.NaN),
                "others", List.of(Instant.EPOCH, Bytes.fromHex("00ff")),
                "nested", List.of(Untyped.object("b", List.of(), "a", Map.of())));

        Map<String, Object> sorted = JsonText.sortedAsRead(members);

        assertThat(sorted).isEqualTo(JsonText.read(JsonText.of(members)));
        assertThat(JsonText.of(sorted)).startsWith("{\"nested\":[{\"a\":{},\"b\":[]}],\"numbers\":");
    }
}
