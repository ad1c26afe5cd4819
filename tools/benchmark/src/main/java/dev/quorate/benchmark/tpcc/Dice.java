package dev.quorate.benchmark.tpcc;

import java.math.BigDecimal;
import java.util.List;
import java.util.Random;

/** The random values of clauses 2.1.6 and 4.3.2. All bounds are inclusive. */
record Dice(Random random) {
    static final int LAST_NAMES = 1000;

    private static final List<String> SYLLABLES =
            List.of("BAR", "OUGHT", "ABLE", "PRI", "PRES", "ESE", "ANTI", "CALLY", "ATION", "EING");

    /** The constant C of NURand. */
    private static final int SHIFT = 42;

    int between(int low, int high) {
        return random.nextInt(low, high + 1);
    }

    boolean percent(int chance) {
        return between(1, 100) <= chance;
    }

    /** NURand. */
    int skewed(int mask, int low, int high) {
        return ((between(0, mask) | between(low, high)) + SHIFT) % (high - low + 1) + low;
    }

    BigDecimal decimal(int low, int high, int scale) {
        return BigDecimal.valueOf(between(low, high), scale);
    }

    String text(int shortest, int longest) {
        char[] letters = new char[between(shortest, longest)];
        for (int i = 0; i < letters.length; i++) {
            letters[i] = (char) between('a', 'z');
        }
        return new String(letters);
    }

    /** One of the first so many last names. */
    String someLastName(int names) {
        return lastName(skewed(255, 0, Math.min(names, LAST_NAMES) - 1));
    }

    static String lastName(int number) {
        return SYLLABLES.get(number / 100) + SYLLABLES.get(number / 10 % 10) + SYLLABLES.get(number % 10);
    }
}
