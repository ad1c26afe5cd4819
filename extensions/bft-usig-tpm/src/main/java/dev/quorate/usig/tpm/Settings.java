package dev.quorate.usig.tpm;

import dev.quorate.usig.UsigBudget;
import dev.quorate.usig.UsigContext;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The provider's settings.
 *
 * @param interval the shortest time between the starts of two identifiers
 * @param endurance how many writes one place of the chip's memory takes
 * @param years how long the chip has to last
 * @param burst how many identifiers a full budget holds
 */
record Settings(Mode mode, Duration interval, long endurance, long years, long burst) {
    /** Identifiers beyond the budget, for votes, view changes and reconfigurations. */
    static final long RESERVE = 1000;

    private static final String COUNTER = "counter";
    private static final String RATE = "maxUisPerSecond";
    private static final String ENDURANCE = "enduranceWrites";
    private static final String YEARS = "lifetimeYears";
    private static final String BURST = "burstUis";
    static final List<String> CHANGEABLE = List.of(ENDURANCE, YEARS, BURST, RATE);

    private static final double MIN_RATE = 0.001;
    private static final double MAX_RATE = 1_000_000;
    private static final long MAX_ENDURANCE = 1_000_000_000_000L;
    private static final long MAX_BURST = 1_000_000_000;
    private static final long MAX_YEARS = 100;
    private static final long YEAR_MILLIS = Duration.ofDays(365).toMillis();
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** Throws {@link IllegalArgumentException} for an unknown setting or an invalid value. */
    static Settings of(UsigContext context) {
        context.requireKnown(TpmUsigProvider.NAME, List.of(COUNTER, ENDURANCE, YEARS, BURST, RATE));
        String counter = context.setting(COUNTER, Mode.DURABLE.setting());
        Mode mode = Stream.of(Mode.values())
                .filter(each -> each.setting().equals(counter))
                .findFirst()
                .orElseThrow(() -> invalid(COUNTER, counter, "durable or orderly"));
        String text = context.setting(RATE, "10");
        double rate = text.matches("[0-9]{1,9}(\\.[0-9]{1,9})?") ? Double.parseDouble(text) : 0;
        if (rate < MIN_RATE || rate > MAX_RATE) {
            throw invalid(RATE, text, "a decimal number from 0.001 to 1000000, such as 0.5");
        }
        Settings settings = new Settings(
                mode,
                Duration.ofNanos(Math.round(TimeUnit.SECONDS.toNanos(1) / rate)),
                number(context, ENDURANCE, "500000", 10_000, MAX_ENDURANCE),
                number(context, YEARS, "5", 1, MAX_YEARS),
                number(context, BURST, "5000", UsigBudget.MIN_BURST, MAX_BURST));
        long half = mode.identifiers(settings.endurance) / 2;
        if (settings.burst > half) {
            throw invalid(
                    BURST,
                    String.valueOf(settings.burst),
                    "at most " + half + ", half of what " + ENDURANCE + " allows");
        }
        return settings;
    }

    private static long number(UsigContext context, String name, String otherwise, long least, long most) {
        String text = context.setting(name, otherwise);
        long value = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : -1;
        if (value < least || value > most) {
            throw invalid(name, text, "a whole number from " + least + " to " + most);
        }
        return value;
    }

    private static IllegalArgumentException invalid(String name, String value, String valid) {
        return new IllegalArgumentException(
                "the setting '" + name + "' of the USIG 'tpm' must be " + valid + ", not '" + value + "'");
    }

    /** How long the budget takes to gain one identifier. Burst, reserve and the refill of all the years add up to the endurance. */
    double refillMillis() {
        return (double) (years * YEAR_MILLIS) / (mode.identifiers(endurance) - burst - RESERVE);
    }

    /** What these settings mean for a cluster, as lines for people. */
    List<String> describe() {
        double millis = Math.max(refillMillis(), interval.toNanos() / 1e6);
        return List.of(
                String.format(
                        Locale.ROOT,
                        "TPMs wear out. To last %d years with %d write cycles, each sustains %d batches of requests a day (one in %s s),"
                                + " and bursts of %d. Beyond that, requests wait.",
                        years,
                        endurance,
                        (long) (DAY_MILLIS / millis),
                        new BigDecimal(millis / 1000, new MathContext(3))
                                .stripTrailingZeros()
                                .toPlainString(),
                        burst),
                "Ask the chips' makers for their write cycles, and set " + ENDURANCE
                        + ". If the service needs more batches, or holds"
                        + " short leases, PBFT is the better choice: see docs/operate/tpm.md.");
    }
}
