package dev.quorate.operator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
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
}
