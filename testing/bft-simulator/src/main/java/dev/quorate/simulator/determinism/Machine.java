package dev.quorate.simulator.determinism;

import java.io.Serializable;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;

/**
 * How a child JVM differs from the test's JVM.
 *
 * @param isEast which of two opposite values each trait takes. At least one of them differs from the test's
 * @param variables the variables that have another value
 */
record Machine(boolean isEast, List<Trait> traits, List<Variables.Value> variables) implements Serializable {
    static final Machine CONTROL = new Machine(false, List.of(), List.of());
    static final Machine EAST = new Machine(true, List.of(Trait.values()), List.of());
    static final Machine WEST = new Machine(false, List.of(Trait.values()), List.of());

    enum Trait {
        HASH_ORDER(
                "the iteration order of Set.of, Map.of or a hash table, an identity hash code, or something else that"
                        + " varies between processes, such as random numbers or the exact time. Use sorted or linked collections, and no threads"),
        CLOCK("the machine's clock. Use the agreed time, and nothing that fails if a call takes long"),
        LOCALE("the default locale. Pass Locale.ROOT"),
        TIME_ZONE("the default time zone. Use a fixed offset, such as ZoneOffset.UTC"),
        CHARSET("the default charset. Pass StandardCharsets.UTF_8"),
        LINE_SEPARATOR("the line separator. Write \\n instead of %n, println or lineSeparator()"),
        PROCESSORS("the heap size, the number of processors, or a parallel stream. Use only the calling thread"),
        HOST("the host's name, working directory or environment. Pass such values as arguments"),
        STATIC_STATE("a static field or other object that instances share. Keep all state in the service");

        private final String advice;

        Trait(String advice) {
            this.advice = advice;
        }

        String advice() {
            return advice;
        }
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    Machine withOnly(List<Trait> some) {
        return new Machine(isEast, List.copyOf(some), variables);
    }

    /** Returns the JVM's options. Call this in the test's JVM, whose settings are the defaults. */
    List<String> options() {
        Charset own = Charset.defaultCharset();
        List<String> options = new ArrayList<>(List.of(
                // These zones are more than a day apart, so their dates always differ.
                "-Duser.timezone="
                        + pick(
                                Trait.TIME_ZONE,
                                "GMT+13:45",
                                "GMT-12:00",
                                TimeZone.getDefault().getID()),
                "-Dfile.encoding="
                        + pick(
                                Trait.CHARSET,
                                "ISO-8859-1",
                                own.equals(StandardCharsets.UTF_8) ? "US-ASCII" : "UTF-8",
                                own.name()),
                "-Dline.separator=" + pick(Trait.LINE_SEPARATOR, "\r\n", "\n", System.lineSeparator()),
                "-XX:ActiveProcessorCount="
                        + pick(Trait.PROCESSORS, 1, 37, Runtime.getRuntime().availableProcessors())));
        // Turkish has its own case rules and a decimal comma. Egypt has other digits, and its weeks begin on Saturday.
        Locale locale =
                pick(Trait.LOCALE, Locale.forLanguageTag("tr-TR"), Locale.forLanguageTag("ar-EG"), Locale.getDefault());
        options.add("-Duser.language=" + locale.getLanguage());
        options.add("-Duser.country=" + locale.getCountry());
        if (has(Trait.PROCESSORS)) {
            options.add("-Xmx" + (Runtime.getRuntime().maxMemory() >> 20) * (isEast ? 2 : 3) + "m");
        }
        if (has(Trait.HASH_ORDER)) {
            options.addAll(HashOrder.OPTIONS);
        }
        return options;
    }

    private <T> T pick(Trait trait, T east, T west, T unchanged) {
        if (!has(trait)) {
            return unchanged;
        }
        return isEast ? east : west;
    }
}
