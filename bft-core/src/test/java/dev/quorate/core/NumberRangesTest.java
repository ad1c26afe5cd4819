package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Set;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class NumberRangesTest {
    @Property(seed = "1", tries = 200)
    void itIsASetOfNumbers(@ForAll Set<@IntRange(max = 30) Integer> numbers, @ForAll @IntRange(max = 30) int removed) {
        NumberRanges all = NumberRanges.NONE.with(numbers.stream().mapToLong(number -> number));
        NumberRanges rest = all.without(removed);

        for (int number = 0; number <= 31; number++) {
            assertThat(rest.contains(number)).isEqualTo(number != removed && numbers.contains(number));
        }
        assertThat(NumberRanges.parse(rest.toString())).isEqualTo(rest);
        assertThat(all.containsAll(rest)).isTrue();
        assertThat(rest.containsAll(all)).isEqualTo(!numbers.contains(removed));
    }

    @Example
    void rangesAreJoinedAndNeverListedNumberByNumber() {
        NumberRanges ranges = NumberRanges.parse("7, 1-3,4-5,900000000000-999999999999,2");

        assertThat(ranges).hasToString("1-5,7,900000000000-999999999999");
        assertThat(ranges.end()).isEqualTo(1_000_000_000_000L);
    }

    @Example
    void otherTextsAreRefused() {
        for (String text : List.of("a", "-1", "3-1", "1,", "1-", "9999999999999999999")) {
            assertThatIllegalArgumentException().isThrownBy(() -> NumberRanges.parse(text));
        }
    }
}
