package example.readers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicatedService;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.ToolboxRules;
import dev.quorate.testing.LocalEffectsOnly;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.h2.jdbc.JdbcConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Which objects get readers. */
class SharedStateTest {
    public interface Greeter {
        @ReadOnly
        int greet(int number);
    }

    private static Optional<String> sharedBy(Supplier<Greeter> factory) {
        return ObjectService.of(Greeter.class, factory)
                .serviceMap()
                .copies()
                .orElseThrow()
                .sharedState();
    }

    private static final class Ordinary implements Greeter {
        private static final Logger LOG = LoggerFactory.getLogger(Ordinary.class);
        private static final int[] TABLE = {1, 2, 3};
        private static final Map<Integer, BigDecimal> RATES = new TreeMap<>(Map.of(1, BigDecimal.ONE));
        private static final Pattern DIGITS = Pattern.compile("[0-9]+");
        private static final ConcurrentHashMap<Integer, LongAdder> CALLS = new ConcurrentHashMap<>();

        private final transient LongAdder total;
        private final transient Settings settings;
        private final transient List<Integer> own = new ArrayList<>();

        private Ordinary(LongAdder total, Settings settings) {
            this.total = total;
            this.settings = settings;
        }

        @Override
        public int greet(int number) {
            note(number);
            return TABLE[number]
                    + RATES.get(1).intValue()
                    + DIGITS.split("a1b").length
                    + settings.names().size();
        }

        @LocalEffectsOnly
        private void note(int number) {
            LOG.debug("greeting {}", number);
            CALLS.computeIfAbsent(number, _ -> new LongAdder()).increment();
            total.increment();
            own.add(number);
        }
    }

    private record Settings(List<String> names, Duration patience) {}

    @Test
    void instancesMayShareConstantsTablesLoggersAndConcurrentCounters() {
        LongAdder total = new LongAdder();
        Settings settings = new Settings(new ArrayList<>(List.of("ann")), Duration.ZERO);
        assertThat(sharedBy(() -> new Ordinary(total, settings))).isEmpty();
    }

    private static final class Ranking implements Greeter {
        private static final Comparator<Map.Entry<String, Integer>> BY_VALUE = Map.Entry.comparingByValue();
        private static final ThreadLocal<StringBuilder> LINE = ThreadLocal.withInitial(StringBuilder::new);

        @Override
        public int greet(int number) {
            note(number);
            return BY_VALUE.compare(Map.entry("ann", 1), Map.entry("bob", number));
        }

        @LocalEffectsOnly
        private void note(int number) {
            LINE.get().append(number);
        }
    }

    @Test
    void comparatorsAndThreadLocalsShareNoElements() {
        assertThat(sharedBy(Ranking::new)).isEmpty();
    }

    @Test
    void theToolboxHasReaders() {
        ObjectService toolbox = Toolbox.service(ToolboxRules.forNewCluster().openToAll());
        assertThat(toolbox.serviceMap().copies().orElseThrow().sharedState()).isEmpty();
    }

    private static final class Counting implements Greeter {
        @SuppressWarnings("UnusedVariable") // A metric.
        private static long calls;

        @Override
        public int greet(int number) {
            calls++;
            return number;
        }
    }

    @Test
    void aStaticCounterIsNotThreadSafe() {
        assertThat(sharedBy(Counting::new).orElseThrow()).contains("Counting.calls, which is assigned at");
    }

    private static final class Reporting implements Greeter {
        private final transient IntConsumer sink;

        private Reporting(IntConsumer sink) {
            this.sink = sink;
        }

        @Override
        public int greet(int number) {
            report(number);
            return number;
        }

        @LocalEffectsOnly
        private void report(int number) {
            sink.accept(number);
        }
    }

    private static final class Tally implements IntConsumer {
        @SuppressWarnings("UnusedVariable") // A metric.
        private long sum;

        @Override
        public void accept(int number) {
            sum += number;
        }
    }

    static Stream<IntConsumer> unsafeSinks() {
        List<Integer> list = new ArrayList<>();
        long[] sum = {0};
        StringWriter text = new StringWriter();
        Map<Integer, List<Integer>> groups = new ConcurrentHashMap<>();
        List<Integer> other = new ArrayList<>();
        char[] digit = new char[1];
        Integer[] last = {0};
        return Stream.of(
                list::add,
                number -> sum[0] += number,
                text::write,
                new Tally(),
                number -> groups.computeIfAbsent(number, _ -> new ArrayList<>()).add(number),
                number -> List.of(list, other).forEach(each -> each.add(number)),
                number -> new LinkedBlockingQueue<>(List.of(number)).drainTo(list),
                number -> Arrays.asList(last).set(0, number),
                number -> String.valueOf(number).getChars(0, 1, digit, 0));
    }

    @ParameterizedTest
    @MethodSource("unsafeSinks")
    void whatTheFactoryHandsToEveryInstanceMustBeThreadSafe(IntConsumer sink) {
        assertThat(sharedBy(() -> new Reporting(sink))).isPresent();
    }

    @Test
    void anAtomicReferenceDoesNotProtectWhatTheFactoryTakesFromIt() {
        AtomicReference<Tally> tally = new AtomicReference<>(new Tally());
        assertThat(sharedBy(() -> new Reporting(tally.get()))).isPresent();
    }

    private static final class Packing implements Greeter {
        private static final byte[] SCRATCH = new byte[Integer.BYTES];

        @Override
        public int greet(int number) {
            ByteBuffer.wrap(SCRATCH).putInt(number);
            return SCRATCH[0];
        }
    }

    @Test
    void anArrayMayChangeThroughABufferAroundIt() {
        assertThat(sharedBy(Packing::new).orElseThrow()).contains("Packing.SCRATCH");
    }

    private static final class Auditing implements Greeter {
        @Override
        @LocalEffectsOnly
        public int greet(int number) {
            try (JdbcConnection log = new JdbcConnection("jdbc:h2:mem:", null, null, null, false)) {
                return log.createStatement().executeUpdate("insert into greetings values (1)");
            } catch (SQLException e) {
                return 0;
            }
        }
    }

    /** A whole search would hold up the replica's start for about a minute, or longer. */
    @Test
    @Tag("long")
    void theSearchGivesUpOnALargeLibrary() {
        assertThat(sharedBy(Auditing::new).orElseThrow()).contains("too much code");
    }

    @Test
    void theSameIsFineIfEachInstanceHasItsOwn() {
        assertThat(sharedBy(() -> new Reporting(new Tally()))).isEmpty();
    }

    @Test
    void aFactoryThatRemembersItsObjectMustNotMakeOneForAReader() {
        Greeter[] last = new Greeter[1];
        assertThat(sharedBy(() -> last[0] = new Reporting(new Tally()))).isPresent();
    }

    private static final class Grouping implements Greeter {
        private static final Map<Integer, List<Integer>> GROUPS = new ConcurrentHashMap<>();

        @Override
        @LocalEffectsOnly
        public int greet(int number) {
            GROUPS.computeIfAbsent(number % 2, _ -> new ArrayList<>()).add(number);
            return number;
        }
    }

    @Test
    void aConcurrentMapDoesNotProtectItsLists() {
        assertThat(sharedBy(Grouping::new).orElseThrow()).contains("the elements of", "Grouping.GROUPS");
    }

    private record Group(List<Integer> members) {}

    private static final class Gathering implements Greeter {
        private static final Map<Integer, Group> GROUPS = new ConcurrentHashMap<>();

        @Override
        @LocalEffectsOnly
        public int greet(int number) {
            GROUPS.computeIfAbsent(number % 2, _ -> new Group(new ArrayList<>()))
                    .members()
                    .add(number);
            return number;
        }
    }

    @Test
    void aRecordInAConcurrentMapDoesNotProtectItsLists() {
        assertThat(sharedBy(Gathering::new).orElseThrow()).contains("the elements of", "Gathering.GROUPS");
    }

    private static final class Seeded implements Greeter {
        private final List<Integer> numbers;

        private Seeded(List<Integer> numbers) {
            this.numbers = numbers;
        }

        @Override
        public int greet(int number) {
            return numbers.get(number);
        }
    }

    @Test
    void aPlainFieldMustNotHoldTheSameCollectionInEveryInstance() {
        List<Integer> numbers = new ArrayList<>(List.of(1));
        assertThat(sharedBy(() -> new Seeded(numbers)).orElseThrow()).contains("the collection in Seeded.numbers");
    }

    @Test
    void anObjectWithSharedStateAndAWrappedOneReadOnTheServicesThread() {
        ReplicatedService wrapped = new ForwardingService(ObjectService.of(Shelf.class, Shelf.Stock::new)) {};
        ReplicatedService sharing =
                ObjectService.of(Shelf.class, Shelf.Stock::new).and(Greeter.class, Counting::new);
        for (ReplicatedService service : List.of(wrapped, sharing)) {
            SteppedService replica = new SteppedService(service);
            replica.ask(replica.question(0, Shelf::size));
            assertThat(replica.begun).isEmpty();
            assertThat(replica.answers).hasSize(1);
        }
    }
}
