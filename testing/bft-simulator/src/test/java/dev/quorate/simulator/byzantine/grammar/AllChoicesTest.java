package dev.quorate.simulator.byzantine.grammar;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AllChoicesTest {
    /** A letter, then a digit only after "b"; each may depart. */
    private static Optional<String> word(Choices choices) {
        String letter = choices.departs("no letter") ? "_" : choices.pick(List.of("a", "b", "dead end"));
        if (letter.equals("dead end")) {
            return Optional.empty();
        }
        String digit = letter.equals("b") ? choices.pick(List.of("1", "2")) : "";
        return Optional.of(letter + digit + (choices.departs("loud") ? "!" : ""));
    }

    @Test
    void makesEveryPlainValueOnceWithTheFirstOptionsFirst() {
        assertThat(AllChoices.plain(AllChoicesTest::word))
                .extracting(AllChoices.Made::value)
                .containsExactly("a", "b1", "b2");
    }

    @Test
    void anOddValueHasExactlyOneDeparture() {
        assertThat(AllChoices.odd(AllChoicesTest::word))
                .extracting(made -> made.value() + " " + made.departure())
                .containsExactly("a! loud", "b1! loud", "b2! loud", "_ no letter");
    }
}
