package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorate.core.ReplicatedService;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.fault.Feature;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.text.NumberFormat;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.WeekFields;
import java.util.Calendar;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Everyday mistakes that only another JVM shows, and correct services that must pass without a remark. */
@Tag("long")
@Isolated // Its child JVMs would starve the tests beside it.
@SuppressWarnings({"DefaultCharset", "StringCaseLocaleUsage", "DefaultLocale", "JavaUtilDate"
}) // These are the mistakes.
class MachineDifferencesTest {
    private static final Map<String, Instant> FIRST_SEEN = new ConcurrentHashMap<>();
    private static String configured = "default";

    interface Notes {
        void add(String text) throws IOException;

        @ReadOnly
        String show() throws IOException;
    }

    interface Formula {
        Object apply(String text, Instant time) throws IOException;
    }

    private enum Side {
        BUY,
        SELL
    }

    private record Order(Side side, int amount) {}

    private static final class Settings {
        static final String REGION = System.getenv().getOrDefault("NOTES_REGION", "eu");
    }

    enum Place {
        ENTRY,
        FIELD,
        QUERY,
        EXCEPTION,
        UNDECLARED_EXCEPTION,
        HANDLER
    }

    /** Puts the value of a formula in exactly one place. */
    private static final class Notebook implements Notes {
        private final StoredMap<String, String> notes = new StoredMap<>();
        private final StoredTimers<String> reminders = new StoredTimers<>(this::remind);
        private final Agreed agreed;
        private final transient Place place;
        private final transient Formula formula;
        private String last = "";

        private Notebook(Agreed agreed, Place place, Formula formula) {
            this.agreed = agreed;
            this.place = place;
            this.formula = formula;
        }

        @Override
        public void add(String text) throws IOException {
            if (place == Place.EXCEPTION) {
                throw new IOException(at(place, text, agreed.time()));
            } else if (place == Place.UNDECLARED_EXCEPTION && "a".equals(text)) {
                throw new IllegalStateException(at(place, text, agreed.time()));
            }
            notes.put("note", at(Place.ENTRY, text, agreed.time()));
            last = at(Place.FIELD, text, agreed.time());
            reminders.set("later", agreed.time().plus(Duration.ofDays(3650)));
        }

        @Override
        public String show() throws IOException {
            return at(Place.QUERY, last, Instant.EPOCH);
        }

        private void remind(String key) throws IOException {
            last = at(Place.HANDLER, key, agreed.time());
        }

        private String at(Place here, String text, Instant time) throws IOException {
            return here == place ? String.valueOf(formula.apply(String.valueOf(text), time)) : "";
        }
    }

    private static ObjectService service(Place place, Formula formula) {
        return ObjectService.of(Notes.class, agreed -> new Notebook(agreed, place, formula));
    }

    private static Simulation simulation(Supplier<ReplicatedService> services) {
        return ObjectSimulation.of(services)
                .mild()
                .replicas(4)
                .without(Feature.values())
                .with(Feature.MAP, Feature.FAST_READS);
    }

    private static Arguments mistake(String cause, Formula formula) {
        return arguments(cause, formula);
    }

    private static Formula inEras(LongSupplier millis) {
        return (text, time) -> millis.getAsLong() >> 36;
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                mistake("iteration order", (text, time) -> Set.of("a", "b")),
                mistake("iteration order", (text, time) -> Map.of("a", 1, "b", 2)),
                mistake("iteration order", (text, time) -> new HashSet<>(List.of(Side.values()))),
                mistake(
                        "iteration order",
                        (text, time) -> new HashSet<>(List.of(new Order(Side.BUY, 1), new Order(Side.SELL, 1)))),
                mistake("identity hash", (text, time) -> Side.BUY.hashCode()),
                mistake("clock", (text, time) -> LocalDate.now(ZoneOffset.UTC)),
                mistake("clock", (text, time) -> Instant.now().isAfter(Instant.parse("2060-01-01T00:00:00Z"))),
                mistake("clock", (text, time) -> new Date().toInstant().getEpochSecond() >> 25),
                mistake(
                        "clock",
                        (text, time) -> Calendar.getInstance(Locale.ROOT).get(Calendar.YEAR)),
                mistake("clock", inEras(System::currentTimeMillis)),
                mistake(
                        "clock",
                        (text, time) -> inEras(System::currentTimeMillis).apply(text, time)),
                mistake("clock", (text, time) -> {
                    long start = System.nanoTime();
                    return System.nanoTime() - start > Duration.ofMinutes(1).toNanos();
                }),
                mistake("locale", (text, time) -> text.toUpperCase()),
                mistake("locale", (text, time) -> text.toLowerCase()),
                mistake("locale", (text, time) -> NumberFormat.getInstance().format(12)),
                mistake(
                        "locale",
                        (text, time) -> DateTimeFormatter.ofPattern("MMMM").format(Month.MAY)),
                mistake("locale", (text, time) -> WeekFields.of(Locale.getDefault())),
                mistake("charset", (text, time) -> text.getBytes().length),
                mistake("charset", (text, time) -> new String(text.getBytes(StandardCharsets.UTF_8))),
                mistake("line separator", (text, time) -> String.format(Locale.ROOT, "%s%n", text)),
                mistake("time zone", (text, time) -> LocalDate.ofInstant(time, ZoneId.systemDefault())),
                mistake("variable NOTES_REGION", (text, time) -> Settings.REGION),
                mistake(
                        "NOTES_MODE, which was set to production",
                        (text, time) -> "production".equals(System.getenv("NOTES_MODE"))),
                mistake("property notes.fee", (text, time) -> Integer.getInteger("notes.fee", 7)),
                mistake("property notes.strict", (text, time) -> Boolean.getBoolean("notes.strict")),
                mistake("property user.name", (text, time) -> System.getProperty("user.name")),
                mistake("working directory", (text, time) -> Path.of("").toAbsolutePath()),
                mistake(
                        "host's name",
                        (text, time) -> InetAddress.getLocalHost().getHostName()),
                mistake("heap size", (text, time) -> Runtime.getRuntime().maxMemory()),
                mistake("processors", (text, time) -> Runtime.getRuntime().availableProcessors()),
                mistake(
                        "parallel stream",
                        (text, time) -> IntStream.range(0, 500).parallel().reduce(1, Integer::sum)),
                mistake("static field", (text, time) -> FIRST_SEEN.computeIfAbsent(text, any -> time)));
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("mistakes")
    void aMistakeIsReportedWithItsCallAndCause(String cause, Formula formula) {
        assertThatThrownBy(() -> simulation(() -> service(Place.ENTRY, formula)).requireHolds(3))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("first differ in add(", cause);
    }

    static Stream<Arguments> places() {
        return Stream.of(
                arguments(Place.ENTRY, "Afterwards, Notes.notes[\"note\"] differs"),
                arguments(Place.FIELD, "Afterwards, Notebook.last of Notes differs"),
                arguments(Place.QUERY, "first differ in show()"),
                arguments(Place.EXCEPTION, "It gives java.io.IOException: 1"),
                arguments(Place.HANDLER, "first differ in the timer Notes.reminders[\"later\"]"));
    }

    @ParameterizedTest
    @MethodSource("places")
    void theReportNamesWhatDiffers(Place place, String words) {
        assertThatThrownBy(() -> simulation(() -> service(place, (text, time) -> String.format("%.1f", 1.5)))
                        .requireHolds(1))
                .hasMessageContaining(words);
    }

    @Test
    void theReportNamesTheSetUp() {
        Workload<Notes> workload =
                Workload.of(Notes.class).setUp(as -> as.client(0).add("first"));
        Formula today = (text, time) -> LocalDate.now(ZoneOffset.UTC);
        assertThatThrownBy(() -> ObjectSimulation.of(() -> service(Place.FIELD, today), workload)
                        .mild()
                        .requireHolds(1))
                .hasMessageContainingAll("first differ in the workload's setUp", "clock");
    }

    static Stream<Supplier<ReplicatedService>> correctServices() {
        Order captured = new Order(Side.SELL, 3);
        DateTimeFormatter dates =
                DateTimeFormatter.ofPattern("d MMMM", Locale.ROOT).withZone(ZoneOffset.UTC);
        return Stream.of(
                () -> service(
                        Place.ENTRY, (text, time) -> dates.format(time) + captured + new TreeSet<>(Set.of("a", "b"))),
                () -> service(Place.ENTRY, (text, time) -> {
                    System.getLogger("notes").log(System.Logger.Level.TRACE, "at " + Instant.now());
                    return LocalDate.now(Clock.fixed(time, ZoneOffset.UTC));
                }),
                () -> service(Place.UNDECLARED_EXCEPTION, (text, time) -> Locale.getDefault()),
                () -> service(Place.FIELD, (text, time) -> text)
                        .and(Accounts.class, Ledger::new)
                        .predicting(Long.class, () -> 1L, any -> true),
                () -> service(Place.ENTRY, (text, time) -> Settings.REGION).withSetting("region", Settings.REGION));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("correctServices")
    void aCorrectServicePassesWithoutARemark(Supplier<ReplicatedService> services) {
        Simulation simulation = simulation(services);
        simulation.requireHolds(3);

        assertThat(simulation.remarks()).isEmpty();
    }

    @Test
    void aServiceWhoseCopyLacksStaticConfigurationFails() {
        configured = "by the test";
        Simulation simulation = simulation(() -> service(Place.ENTRY, (text, time) -> configured));

        assertThatThrownBy(() -> simulation.requireHolds(1))
                .hasMessageContainingAll("cannot be checked", "Static fields are not copied");
    }
}
