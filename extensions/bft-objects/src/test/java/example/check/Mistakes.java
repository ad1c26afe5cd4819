package example.check;

import dev.quorate.core.ClientId;
import dev.quorate.objects.Guarded;
import dev.quorate.objects.LocalEffectsOnly;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.StoredValue;
import dev.quorate.objects.WatchRule;
import dev.quorate.objects.evolution.ConvertedBy;
import dev.quorate.objects.evolution.Defaults;
import dev.quorate.objects.evolution.Migrating;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.sql.Timestamp;
import java.text.DecimalFormat;
import java.text.NumberFormat;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Services that the check refuses. */
@SuppressWarnings("all") // They are wrong on purpose.
final class Mistakes {
    private Mistakes() {}

    /** A part of the first line of the refusal. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Reaches {
        String value();
    }

    // --- the machine

    @Reaches("clock: java.time.Instant.now")
    static final class Now implements Shop {

        @Override
        public String call(String text) {
            return Instant.now().toString();
        }
    }

    @Reaches("clock")
    static final class SystemSource implements Shop {

        @Override
        public String call(String text) {
            return InstantSource.system().instant().toString();
        }
    }

    @Reaches("clock")
    static final class OldDate implements Shop {

        @Override
        public String call(String text) {
            return "" + new Date().getTime();
        }
    }

    @Reaches("clock")
    static final class TodayInUtc implements Shop {

        @Override
        public String call(String text) {
            return LocalDate.now(ZoneOffset.UTC).toString();
        }
    }

    @Reaches("clock")
    static final class Deadline implements Shop {

        @Override
        public String call(String text) {
            long start = System.nanoTime();
            return System.nanoTime() - start > 1_000 ? "late" : text;
        }
    }

    @Reaches("clock")
    static final class TimedWithoutMark implements Shop {
        private static final LongAdder NANOS = new LongAdder();

        @Override
        public String call(String text) {
            NANOS.add(System.nanoTime());
            return text;
        }
    }

    @Reaches("clock: InjectedClock.clock holds")
    static final class InjectedClock implements Shop {
        private final transient Clock clock = Clock.systemUTC();

        @Override
        public String call(String text) {
            return clock.instant().toString();
        }
    }

    @Reaches("clock")
    static final class InjectedReference implements Shop {
        private final transient LongSupplier time = System::currentTimeMillis;

        @Override
        public String call(String text) {
            return "" + time.getAsLong();
        }
    }

    @Reaches("randomness")
    static final class Uuid implements Shop {

        @Override
        public String call(String text) {
            return UUID.randomUUID().toString();
        }
    }

    @Reaches("randomness")
    static final class Unseeded implements Shop {

        @Override
        public String call(String text) {
            return "" + new Random().nextInt();
        }
    }

    @Reaches("randomness")
    static final class OfThread implements Shop {

        @Override
        public String call(String text) {
            return "" + ThreadLocalRandom.current().nextInt();
        }
    }

    @Reaches("randomness")
    static final class Shuffled implements Shop {

        @Override
        public String call(String text) {
            List<String> words = Arrays.asList(text.split(" "));
            Collections.shuffle(words);
            return words.getFirst();
        }
    }

    @Reaches("randomness")
    static final class SecureBytes implements Shop {
        private static final SecureRandom RANDOM = new SecureRandom();

        @Override
        public String call(String text) {
            byte[] bytes = new byte[8];
            RANDOM.nextBytes(bytes);
            return HexFormat.of().formatHex(bytes);
        }
    }

    @Reaches("environment")
    static final class Variable implements Shop {

        @Override
        public String call(String text) {
            return System.getenv(text);
        }
    }

    @Reaches("environment")
    static final class Property implements Shop {

        @Override
        public String call(String text) {
            return "" + Integer.getInteger(text);
        }
    }

    @Reaches("a file")
    static final class FileExists implements Shop {

        @Override
        public String call(String text) {
            return "" + new File(text).exists();
        }
    }

    @Reaches("a file")
    static final class HeldStream implements Shop {
        private static final OutputStream AUDIT = new FileOutputStream(java.io.FileDescriptor.err);

        @Override
        public String call(String text) {
            try {
                AUDIT.write(1);
                return text;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Reaches("the network")
    static final class Lookup implements Shop {

        @Override
        public String call(String text) {
            try {
                return InetAddress.getByName(text).getHostAddress();
            } catch (UnknownHostException e) {
                return "";
            }
        }
    }

    @Reaches("other threads")
    static final class Parallel implements Shop {

        @Override
        public String call(String text) {
            return Stream.of(text).parallel().findAny().orElseThrow();
        }
    }

    @Reaches("other threads")
    static final class Async implements Shop {

        @Override
        public String call(String text) {
            return CompletableFuture.supplyAsync(() -> text).join();
        }
    }

    @Reaches("not known to be deterministic")
    static final class Exit implements Shop {

        @Override
        public String call(String text) {
            System.exit(1);
            return text;
        }
    }

    // --- defaults, and the data of the JDK

    @Reaches("default locale")
    static final class UpperCase implements Shop {

        @Override
        public String call(String text) {
            return text.toUpperCase();
        }
    }

    @Reaches("default locale")
    static final class Digits implements Shop {

        @Override
        public String call(String text) {
            return "%05d".formatted(text.length());
        }
    }

    @Reaches("default locale")
    static final class FormatOfCaller implements Shop {

        @Override
        public String call(String text) {
            return String.format(text, 1);
        }
    }

    @Reaches("default locale")
    static final class InDeclaredException implements Shop {

        @Override
        public String call(String text) throws Denied {
            throw new Denied(String.format("%d is too long", text.length()));
        }
    }

    @Reaches("default locale")
    static final class InCaughtException implements Shop {

        @Override
        public String call(String text) {
            try {
                throw new IllegalStateException("%d".formatted(text.length()));
            } catch (IllegalStateException e) {
                return e.getMessage();
            }
        }
    }

    @Reaches("default locale")
    static final class InToString implements Shop {

        record Money(long cents) {

            @Override
            public String toString() {
                return "%.2f".formatted(cents / 100.0);
            }
        }

        record Bill(Money total) {}

        @Override
        public String call(String text) {
            return "due: " + new Bill(new Money(text.length()));
        }
    }

    @Reaches("line separator")
    static final class NewLine implements Shop {

        @Override
        public String call(String text) {
            return String.format(Locale.ROOT, "%s%n", text);
        }
    }

    @Reaches("default time zone")
    static final class DefaultZone implements Shop {

        @Override
        public String call(String text) {
            return Instant.EPOCH.atZone(ZoneId.systemDefault()).toString();
        }
    }

    @Reaches("default time zone")
    static final class CapturedZone implements Shop {
        private static final ZoneId HERE = ZoneId.systemDefault();

        @Override
        public String call(String text) {
            return Instant.EPOCH.atZone(HERE).toString();
        }
    }

    @Reaches("default time zone")
    static final class DateAsText implements Shop {

        @Override
        public String call(String text) {
            return "at " + new Date(text.length());
        }
    }

    @Reaches("default locale")
    static final class InTextOfList implements Shop {

        record Money(long cents) {

            @Override
            public String toString() {
                return "%,d".formatted(cents);
            }
        }

        @Override
        public String call(String text) {
            return List.of(new Money(text.length())).toString();
        }
    }

    @Reaches("named time zone")
    static final class NamedZone implements Shop {

        @Override
        public String call(String text) {
            return Instant.EPOCH.atZone(ZoneId.of("Europe/Chisinau")).toString();
        }
    }

    @Reaches("named time zone")
    static final class ZoneOfCaller implements Shop {

        private static String at(String zone) {
            return Instant.EPOCH.atZone(ZoneId.of(zone)).toString();
        }

        @Override
        public String call(String text) {
            return at("UTC") + at(text);
        }
    }

    @Reaches("named time zone")
    static final class ConstantZone implements Shop {
        private static final Map<String, ZoneId> ZONES = Map.of("home", ZoneId.of("Europe/Berlin"));

        @Override
        public String call(String text) {
            return Instant.EPOCH.atZone(ZONES.get(text)).toString();
        }
    }

    @Reaches("data on locales")
    static final class MonthName implements Shop {
        private static final DateTimeFormatter DAY = DateTimeFormatter.ofPattern("d MMM", Locale.ROOT);

        @Override
        public String call(String text) {
            return DAY.format(LocalDate.EPOCH);
        }
    }

    @Reaches("data on locales")
    static final class NamedLocale implements Shop {

        @Override
        public String call(String text) {
            return String.format(Locale.FRANCE, "%,d", text.length());
        }
    }

    @Reaches("data on locales")
    static final class HeldNumberFormat implements Shop {
        private final transient NumberFormat amounts = new DecimalFormat("0.00");

        @Override
        public String call(String text) {
            return amounts.format(text.length());
        }
    }

    @Reaches("currencies")
    static final class Currencies implements Shop {

        @Override
        public String call(String text) {
            return "" + Currency.getInstance(text).getDefaultFractionDigits();
        }
    }

    // --- ways to get there

    @Reaches("clock")
    static final class InLambda implements Shop {

        @Override
        public String call(String text) {
            return Stream.of(text)
                    .map(each -> each + System.nanoTime())
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Reaches("clock")
    static final class BehindInterface implements Shop {

        interface Stamper {
            String stamp();
        }

        static final class Real implements Stamper {

            @Override
            public String stamp() {
                return "" + System.nanoTime();
            }
        }

        private final transient List<Stamper> stampers = List.of(new Real());

        @Override
        public String call(String text) {
            StringBuilder all = new StringBuilder();
            for (Stamper stamper : stampers) {
                all.append(stamper.stamp());
            }
            return all.toString();
        }
    }

    @Reaches("randomness")
    static final class InOverride implements Shop {

        abstract static class Base {

            String price() {
                return "" + fee();
            }

            abstract double fee();
        }

        static final class Lucky extends Base {

            @Override
            double fee() {
                return Math.random();
            }
        }

        @Override
        public String call(String text) {
            return new Lucky().price();
        }
    }

    @Reaches("clock")
    static final class InEnumBody implements Shop {

        enum Mode {
            PLAIN,
            STAMPED {

                @Override
                String apply(String text) {
                    return text + System.nanoTime();
                }
            };

            String apply(String text) {
                return text;
            }
        }

        @Override
        public String call(String text) {
            return Mode.valueOf(text).apply(text);
        }
    }

    @Reaches("clock")
    static final class InTableOfLambdas implements Shop {
        private static final Map<String, Supplier<String>> COMMANDS =
                Map.of("ping", () -> "pong", "time", () -> "" + Instant.now());

        @Override
        public String call(String text) {
            return COMMANDS.get(text).get();
        }
    }

    @Reaches("default locale")
    static final class InComparator implements Shop {
        private final Set<String> names = new TreeSet<>(Comparator.comparing(name -> name.toLowerCase()));

        @Override
        public String call(String text) {
            return "" + names.add(text);
        }
    }

    @Reaches("randomness")
    static final class InIterator implements Shop {

        static final class Draws implements Iterable<Double> {

            @Override
            public Iterator<Double> iterator() {
                return Stream.generate(Math::random).iterator();
            }
        }

        @Override
        public String call(String text) {
            List<Double> all = new ArrayList<>();
            new Draws().forEach(all::add);
            return all.toString();
        }
    }

    @Reaches("clock")
    static final class InBuilder implements Shop {

        @Override
        public String call(String text) {
            StringBuilder line = new StringBuilder();
            line.append(text).append(System.nanoTime());
            return line.toString();
        }
    }

    @Reaches("clock")
    static final class InKey implements Shop {
        private final Map<Long, Long> sums = new TreeMap<>();

        @Override
        public String call(String text) {
            sums.put(1L, sums.getOrDefault(System.nanoTime(), 0L) + 1);
            return text;
        }
    }

    @Reaches("clock")
    static final class InHandlerOfException implements Shop {

        @Override
        public String call(String text) {
            long time = 0;
            try {
                time = System.nanoTime();
                return "" + Integer.parseInt(text);
            } catch (NumberFormatException e) {
                return "" + time;
            }
        }
    }

    @Reaches("clock")
    static final class InTimer implements Shop {
        private final StoredValue<Instant> fired = new StoredValue<>();
        private final StoredTimers<String> timers = new StoredTimers<>(key -> fired.set(Instant.now()));

        @Override
        public String call(String text) {
            timers.set(text, Instant.EPOCH);
            return text;
        }
    }

    @Reaches("environment")
    static final class InRule implements Shop {
        private final StoredMap<String, String> notes =
                new StoredMap<>(WatchRule.<String>anyone().onlyFor(client -> System.getenv("OPEN") != null));

        @Override
        public String call(String text) {
            return text;
        }
    }

    @Reaches("clock")
    static final class InGuard implements Shop, Guarded {

        @Override
        public boolean admits(ClientId client, String method) {
            return System.nanoTime() % 2 == 0;
        }

        @Override
        public String call(String text) {
            return text;
        }
    }

    @Reaches("randomness")
    static final class InMigration implements Shop, Migrating {
        private String id = "";

        @Override
        public void migrateToVersion(int version) {
            id = UUID.randomUUID().toString();
        }

        @Override
        public String call(String text) {
            return id;
        }
    }

    @Reaches("clock")
    static final class InStoredRecord implements Shop {

        record Note(Instant at) {
            Note {
                at = at == null ? new Date().toInstant() : at;
            }
        }

        private final StoredMap<String, List<Note>> notes = new StoredMap<>();

        @Override
        public String call(String text) {
            return "" + notes.size();
        }
    }

    @Reaches("randomness")
    static final class InDefaults implements Shop {

        record Note(String text, UUID id) {

            @Defaults
            Note(String text) {
                this(text, UUID.randomUUID());
            }
        }

        private final StoredValue<Note> note = new StoredValue<>();

        @Override
        public String call(String text) {
            return "" + note.get().isPresent();
        }
    }

    @Reaches("clock")
    static final class InConverter implements Shop {

        static final class Stamp implements Function<String, Long> {

            @Override
            public Long apply(String old) {
                return System.nanoTime();
            }
        }

        record Note(@ConvertedBy(Stamp.class) Long at) {}

        private final StoredValue<Note> note = new StoredValue<>();

        @Override
        public String call(String text) {
            return "" + note.get().isPresent();
        }
    }

    // --- state that nothing saves

    @Reaches("a write to a static field")
    static final class StaticWrite implements Shop {
        private static String last;

        @Override
        public String call(String text) {
            last = text;
            return text;
        }
    }

    @Reaches("Ids.last, which is assigned")
    static final class StaticCounter implements Shop {

        static final class Ids {
            private static long last;

            static long next() {
                return ++last;
            }
        }

        @Override
        public String call(String text) {
            return "" + Ids.next();
        }
    }

    @Reaches("StaticAtomic.IDS, which is changed")
    static final class StaticAtomic implements Shop {
        private static final AtomicLong IDS = new AtomicLong();

        @Override
        public String call(String text) {
            return "" + IDS.incrementAndGet();
        }
    }

    @Reaches("StaticCell.CELL, which is changed")
    static final class StaticCell implements Shop {
        private static final long[] CELL = {0};

        @Override
        public String call(String text) {
            return "" + CELL[0]++;
        }
    }

    @Reaches("StaticGenerator.DICE, which is changed")
    static final class StaticGenerator implements Shop {
        private static final Random DICE = new Random(1);

        @Override
        public String call(String text) {
            return "" + DICE.nextInt(6);
        }
    }

    @Reaches("StaticSwitch.isClosed, which is not final")
    static final class StaticSwitch implements Shop {
        static boolean isClosed;

        @Override
        public String call(String text) {
            return isClosed ? "closed" : text;
        }
    }

    @Reaches("StaticSetter.fee, which is assigned")
    static final class StaticSetter implements Shop {
        private static long fee;

        static void setFee(long cents) {
            fee = cents;
        }

        @Override
        public String call(String text) {
            return "" + fee;
        }
    }

    @Reaches("StaticRegistry.RATES, which is changed")
    static final class StaticRegistry implements Shop {
        private static final Map<String, String> RATES = new HashMap<>();

        static void publish(String name, String rate) {
            RATES.put(name, rate);
        }

        @Override
        public String call(String text) {
            return RATES.get(text);
        }
    }

    @Reaches("sharing changes between threads")
    static final class SharedWithThreads implements Shop {
        static final Map<String, String> RATES = new ConcurrentHashMap<>();

        @Override
        public String call(String text) {
            return RATES.get(text);
        }
    }

    @Reaches("Ids.last, which is assigned")
    static final class InSingleton implements Shop {

        enum Ids {
            INSTANCE;
            private long last;
        }

        @Override
        public String call(String text) {
            return "" + ++Ids.INSTANCE.last;
        }
    }

    @Reaches("TransientCounter.calls, which is assigned")
    static final class TransientCounter implements Shop {
        private transient long calls;

        @Override
        public String call(String text) {
            calls++;
            return text + calls;
        }
    }

    @Reaches("Orders.last, which is assigned")
    static final class InHelper implements Shop {

        static final class Orders {
            private long last;

            long next() {
                return ++last;
            }
        }

        record Desk(Orders orders) {}

        private final transient Desk desk = new Desk(new Orders());

        @Override
        public String call(String text) {
            return "" + desk.orders().next();
        }
    }

    @Reaches("Cache.known, which is changed")
    static final class Cache implements Shop {
        private final transient Map<String, String> known = new HashMap<>();

        @Override
        public String call(String text) {
            return known.computeIfAbsent("first", _ -> text);
        }
    }

    @Reaches("OwnMapClass.recent, which is changed")
    static final class OwnMapClass implements Shop {

        static final class Recent extends LinkedHashMap<String, String> {
            private static final long serialVersionUID = 1;
        }

        private final transient Recent recent = new Recent();

        @Override
        public String call(String text) {
            return "" + recent.put(text, text);
        }
    }

    @Reaches("Nested.GROUPS, which is changed")
    static final class Nested implements Shop {
        private static final Map<String, List<String>> GROUPS = Map.of("a", new ArrayList<>());

        @Override
        public String call(String text) {
            GROUPS.get("a").add(text);
            return GROUPS.toString();
        }
    }

    @Reaches("ThroughView.open, which is changed")
    static final class ThroughView implements Shop {
        private final transient Map<String, String> open = new TreeMap<>(Map.of("a", "b"));

        @Override
        public String call(String text) {
            open.keySet().removeIf(text::equals);
            return "" + open.size();
        }
    }

    @Reaches("ThroughParameter.seen, which is changed")
    static final class ThroughParameter implements Shop {
        private final transient BitSet seen = new BitSet();

        private static void mark(BitSet bits, int index) {
            bits.set(index);
        }

        @Override
        public String call(String text) {
            mark(seen, text.length());
            return seen.toString();
        }
    }

    @Reaches("ThroughReference.names, which is changed")
    static final class ThroughReference implements Shop {
        private final transient List<String> names = new ArrayList<>();

        @Override
        public String call(String text) {
            Stream.of(text).forEach(names::add);
            return String.join(",", names);
        }
    }

    @Reaches("SortedInPlace.ORDER, which is changed")
    static final class SortedInPlace implements Shop {
        private static final int[] ORDER = {3, 1, 2};

        @Override
        public String call(String text) {
            int first = ORDER[0];
            Arrays.sort(ORDER);
            return "" + first;
        }
    }

    @Reaches("the lambda in Captured.ids captures")
    static final class Captured implements Shop {
        private final transient LongSupplier ids = counter(new long[1]);

        private static LongSupplier counter(long[] cell) {
            return () -> ++cell[0];
        }

        @Override
        public String call(String text) {
            return "" + ids.getAsLong();
        }
    }

    @Reaches("Sequence.ids, which is changed")
    static final class Sequence implements Shop {
        private final transient Iterator<Integer> ids =
                IntStream.range(0, 1_000).iterator();

        @Override
        public String call(String text) {
            return "" + ids.next();
        }
    }

    @Reaches("MarkedButRead.took, which is assigned")
    static final class MarkedButRead implements Shop {
        private transient long took;

        @LocalEffectsOnly
        void time() {
            took = System.nanoTime();
        }

        @Override
        public String call(String text) {
            time();
            return "" + took;
        }
    }

    @Reaches("ThroughEntry.sums, which is changed")
    static final class ThroughEntry implements Shop {
        private final transient Map<String, Long> sums = new TreeMap<>(Map.of("a", 1L));

        @Override
        public String call(String text) {
            for (Map.Entry<String, Long> entry : sums.entrySet()) {
                entry.setValue(2L);
            }
            return "" + sums.get(text);
        }
    }

    @Reaches("CounterInMap.counts, which is changed")
    static final class CounterInMap implements Shop {
        private final transient Map<String, Integer> counts = new HashMap<>();

        @Override
        public String call(String text) {
            int count = counts.getOrDefault(text, 0) + 1;
            counts.put(text, count);
            return "" + count;
        }
    }

    @Reaches("RunningChecksum.chain, which is changed")
    static final class RunningChecksum implements Shop {
        private final transient java.util.zip.CRC32 chain = new java.util.zip.CRC32();

        @Override
        public String call(String text) {
            chain.update(text.length());
            return "" + chain.getValue();
        }
    }

    @Reaches("PerThread.LAST, which is changed")
    static final class PerThread implements Shop {
        private static final ThreadLocal<String> LAST = new ThreadLocal<>();

        @Override
        public String call(String text) {
            String last = LAST.get();
            LAST.set(text);
            return last;
        }
    }

    @Reaches("SharedShuffle.RANDOM, which is changed")
    static final class SharedShuffle implements Shop {
        private static final Random RANDOM = new Random(1);

        @Override
        public String call(String text) {
            List<String> words = Arrays.asList(text.split(" "));
            Collections.shuffle(words, RANDOM);
            return words.getFirst();
        }
    }

    @Reaches("History.texts, which is changed")
    static final class TextOfRecord implements Shop {
        record History(List<String> texts) {}

        private final transient History history = new History(new ArrayList<>());

        @Override
        public String call(String text) {
            history.texts().add(text);
            return history.toString();
        }
    }

    @Reaches("environment")
    static final class HeldProperties implements Shop {
        private static final Properties SYSTEM = System.getProperties();

        @Override
        public String call(String text) {
            return SYSTEM.getProperty(text);
        }
    }

    @Reaches("default time zone")
    static final class SqlTime implements Shop {

        @Override
        public String call(String text) {
            return "" + Timestamp.valueOf(text).getTime();
        }
    }
}
