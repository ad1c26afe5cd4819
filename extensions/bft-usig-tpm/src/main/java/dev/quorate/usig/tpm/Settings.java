package dev.quorate.usig.tpm;

import dev.quorate.usig.UsigContext;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The provider's settings.
 *
 * @param interval the shortest time between the starts of two identifiers
 */
record Settings(Mode mode, Duration interval) {
    private static final String COUNTER = "counter";
    private static final String RATE = "maxUisPerSecond";
    private static final double MIN_RATE = 0.001;
    private static final double MAX_RATE = 1_000_000;

    /** Throws {@link IllegalArgumentException} for an unknown setting or an invalid value. */
    static Settings of(UsigContext context) {
        context.requireKnown(TpmUsigProvider.NAME, List.of(COUNTER, RATE));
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
        return new Settings(mode, Duration.ofNanos(Math.round(TimeUnit.SECONDS.toNanos(1) / rate)));
    }

    private static IllegalArgumentException invalid(String name, String value, String valid) {
        return new IllegalArgumentException(
                "the setting '" + name + "' of the USIG 'tpm' must be " + valid + ", not '" + value + "'");
    }
}
