package dev.quorate.core.check;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.StringWriter;
import java.security.SecureRandom;
import java.text.Collator;
import java.text.Format;
import java.time.Clock;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DecimalStyle;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Why code is refused, and what to use instead. {@link SafeMembers} decides what is refused; the patterns only pick the words, by
 * the first one that matches.
 */
enum Hazard {
    FILES(
            "a file",
            "Pass its contents in a call, or read it in the factory and declare it as a setting",
            "java\\.(io\\.(RandomAccess)?File|nio\\.file\\.|nio\\.channels\\.File).*|.*\\.getResource.*"),
    NETWORK(
            "the network",
            "Pass the data in a call or as a prediction, and send through an outbox",
            "(javax?\\.(net|sql(?!\\.(Date|Time))|nio\\.channels)|dev\\.quorate)\\..*"),
    CLOCK(
            "the machine's clock",
            "Use the agreed time: agreed.time(), or operation.time()",
            ".*\\.(now|dateNow|currentTimeMillis|nanoTime)|java\\.time\\.(Clock|InstantSource)\\..*|java\\.util\\.Date\\.<init>"),
    RANDOMNESS(
            "the machine's randomness",
            "Use the agreed numbers: agreed.random(), or operation.random()",
            ".*([Rr]andom|shuffle|[Pp]robablePrime|Key(Pair)?Generator).*"),
    DEFAULT_ZONE(
            "the machine's default time zone",
            "Use java.time with a fixed offset, such as ZoneOffset.UTC",
            ".*(systemDefault|TimeZone\\.getDefault|Calendar\\.|sql\\.(Date|Time)).*"),
    DEFAULT_LOCALE(
            "the machine's default locale",
            "Pass Locale.ROOT, as in String.format(Locale.ROOT, ...) and toUpperCase(Locale.ROOT)",
            ".*(Locale\\.getDefault|String\\.to(Upper|Lower)Case)"),
    LINE_SEPARATOR("the machine's line separator", "Write \\n", ".*\\.(lineSeparator|println|newLine)"),
    ZONE_RULES(
            "the rules of a named time zone, which differ between updates of the JDK",
            "Use a fixed ZoneOffset, and let the client convert local times",
            "java\\.time\\.(Zone|zone\\.).*|java\\.util\\.TimeZone\\..*"),
    LOCALE_DATA(
            "the JDK's data on locales or currencies, which differ between its updates",
            "Use Locale.ROOT and patterns of digits, keep such tables in your own code, or let the client format the value",
            "java\\.(text\\.|time\\.|util\\.(Locale|Currency)).*"),
    ENVIRONMENT(
            "the machine's environment",
            "Read it in the factory, pass it to the constructor, and declare it as a setting",
            "java\\.lang\\.(System\\.(getenv|getPropert.*)|Runtime\\.(getRuntime|.*Memory|availableProcessors|version)"
                    + "|(Boolean|Integer|Long)\\.get.*|Thread\\.(currentThread|getName|threadId))"),
    THREADS(
            "other threads",
            "Do the work on the calling thread, and use a timer for what comes later",
            "java\\.(lang\\.(Thread|Object)|util\\.(concurrent|Timer)).*|.*\\.parallel.*"),
    UNKNOWN("code that is not known to be deterministic", "Compute the result in another way", ".*"),
    STATIC_WRITE("a write to a static field, which nothing saves", "Keep the value in the service's state", ""),
    UNSAVED_STATE(
            "mutable state that nothing saves",
            "Keep state in a stored collection or a field of the replicated object that is not transient; in a byte-level"
                    + " service, in the map or the snapshot. Make a constant final, and fill it only where it is created",
            "");

    /** How a formatter describes its parts that depend on a locale. */
    private static final String LOCALISED_PART = ".*(Text\\(|Localized|DayPeriod).*";

    final String what;
    final String remedy;
    private final String members;

    Hazard(String what, String remedy, String members) {
        this.what = what;
        this.remedy = remedy;
        this.members = members;
    }

    /** Whether it only provides a value, so that it does no harm unless that value matters. */
    boolean isInput() {
        return switch (this) {
            case CLOCK,
                    RANDOMNESS,
                    DEFAULT_ZONE,
                    DEFAULT_LOCALE,
                    LINE_SEPARATOR,
                    ZONE_RULES,
                    LOCALE_DATA,
                    ENVIRONMENT -> true;
            case FILES, NETWORK, THREADS, UNKNOWN, STATIC_WRITE, UNSAVED_STATE -> false;
        };
    }

    /** The hazard of a member that is not known to be safe, by its qualified name. */
    static Hazard ofMember(String member) {
        for (Hazard hazard : values()) {
            if (member.matches(hazard.members)) {
                return hazard;
            }
        }
        return UNKNOWN;
    }

    /**
     * The hazard of an object that was made before the first call. Calls on it are judged like all others, but these types have safe
     * methods and unsafe instances.
     */
    @SuppressWarnings("ReferenceEquality") // An equal zone that the code has named is another object.
    static Optional<Hazard> ofValue(Object value) {
        if (!Trust.isOfJdk(value.getClass())) {
            return Optional.empty();
        }
        return switch (value) {
            // The second wraps the user's own source, such as agreed::time, which must not be asked outside a call.
            case Clock clock
            when clock.getClass().getSimpleName().matches("FixedClock|SourceClock") -> ofValue(clock.getZone());
            case InstantSource _ -> Optional.of(CLOCK);
            case SecureRandom _, ThreadLocalRandom _ -> Optional.of(RANDOMNESS);
            case Properties properties -> unless(properties != System.getProperties(), ENVIRONMENT);
            case ZoneOffset _ -> Optional.empty();
            case ZoneId zone when zone == ZoneId.systemDefault() -> Optional.of(DEFAULT_ZONE);
            case ZoneId zone -> unless(zone.normalized() instanceof ZoneOffset, ZONE_RULES);
            case ZonedDateTime time -> ofValue(time.getZone());
            case Locale locale ->
                unless(List.of(Locale.ROOT, Locale.ENGLISH, Locale.US).contains(locale), LOCALE_DATA);
            case DateTimeFormatter formatter -> ofFormatter(formatter);
            case Collator _, Format _ -> Optional.of(LOCALE_DATA);
            case Future<?> future -> unless(future.isDone(), THREADS);
            case Executor _ -> Optional.of(THREADS);
            case ByteArrayInputStream _, ByteArrayOutputStream _, StringWriter _, PrintStream _ -> Optional.empty();
            case AutoCloseable _ -> Optional.of(ofMember(value.getClass().getName()) == NETWORK ? NETWORK : FILES);
            default -> Optional.empty();
        };
    }

    private static Optional<Hazard> ofFormatter(DateTimeFormatter formatter) {
        boolean isNumeric = !formatter.toString().matches(LOCALISED_PART)
                && formatter.getDecimalStyle().equals(DecimalStyle.STANDARD);
        return unless(isNumeric, LOCALE_DATA)
                .or(() -> Optional.ofNullable(formatter.getZone()).flatMap(Hazard::ofValue));
    }

    private static Optional<Hazard> unless(boolean isSafe, Hazard hazard) {
        return isSafe ? Optional.empty() : Optional.of(hazard);
    }
}
