package example.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.objects.Agreed;
import dev.quorate.objects.LocalEffectsOnly;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredValue;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Random;
import java.util.Scanner;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ordinary services, which the check accepts. */
@SuppressWarnings("all") // They show what users write, and not how best to write it.
final class Correct {
    private Correct() {}

    // --- logs and metrics

    static final class Logging implements Shop {
        private static final Logger LOG = LoggerFactory.getLogger(Correct.class);

        private static String describe(String text) {
            return String.format("%d characters%n", text.length());
        }

        private static void note(String message) {
            LOG.trace(message);
        }

        @Override
        public String call(String text) {
            if (LOG.isTraceEnabled()) {
                LOG.trace(
                        "{} at {} on {}",
                        text.toUpperCase(),
                        Instant.now(),
                        Thread.currentThread().getName());
                note(describe(text));
                LOG.trace("{} s", java.util.concurrent.TimeUnit.NANOSECONDS.toSeconds(System.nanoTime()));
                System.out.printf("%d%n", text.length());
                System.getLogger("shop").log(System.Logger.Level.INFO, () -> "at " + System.nanoTime());
                java.util.logging.Logger.getGlobal().fine(text);
                new IllegalStateException().printStackTrace();
            }
            return text;
        }
    }

    static final class Counters implements Shop {
        private static final Logger LOG = LoggerFactory.getLogger(Correct.class);
        private static final AtomicLong CALLS = new AtomicLong();
        private static final LongAdder BYTES = new LongAdder();
        private static final Map<String, LongAdder> BY_TEXT = new ConcurrentHashMap<>();
        private static long total;
        private final transient Map<String, Integer> counts = new HashMap<>();
        private final transient long[] byLength = new long[8];
        private transient long calls;
        private transient int longest;

        private static long count() {
            return CALLS.incrementAndGet();
        }

        @Override
        public String toString() {
            return calls + " calls, " + longest + counts + total + BYTES;
        }

        @Override
        public String call(String text) {
            count();
            BYTES.add(text.length());
            BY_TEXT.computeIfAbsent(text, _ -> new LongAdder()).increment();
            total += text.length();
            counts.merge(text, 1, Integer::sum);
            counts.put("all", counts.getOrDefault("all", 0) + 1);
            byLength[text.length() % 8]++;
            longest = Math.max(longest, text.length());
            LOG.trace("call {}", ++calls);
            return text;
        }
    }

    static final class Timed implements Shop {

        @LocalEffectsOnly
        static final class Stopwatch {
            private long nanos;
            private long start;

            void start() {
                start = System.nanoTime();
            }

            void stop() {
                nanos += System.nanoTime() - start;
            }
        }

        private final transient Stopwatch watch = new Stopwatch();

        @Override
        public String call(String text) {
            watch.start();
            try {
                return text.strip();
            } finally {
                watch.stop();
            }
        }
    }

    static final class UndeclaredException implements Shop {

        @Override
        public String call(String text) {
            if (text.length() > 1_000) {
                throw new IllegalArgumentException("%d is too long".formatted(text.length()));
            }
            return text;
        }
    }

    // --- the JDK

    static final class Streams implements Shop {

        @Override
        public String call(String text) {
            return text
                            .chars()
                            .mapToObj(Character::toString)
                            .collect(Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()))
                            .entrySet()
                            .stream()
                            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                            .map(Object::toString)
                            .collect(Collectors.joining(","))
                    + IntStream.range(0, 3).summaryStatistics().getSum();
        }
    }

    static final class Times implements Shop {
        private static final DateTimeFormatter DAY =
                DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm").withZone(ZoneId.of("UTC"));
        private final Agreed agreed;

        Times(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public String call(String text) {
            Instant due = agreed.time().plus(Duration.ofDays(3)).truncatedTo(ChronoUnit.DAYS);
            LocalDate today = LocalDate.now(Clock.fixed(agreed.time(), ZoneOffset.ofHours(2)));
            return DAY.format(due)
                    + due.atZone(ZoneId.of("UTC")).getDayOfWeek()
                    + today.format(DateTimeFormatter.ofPattern("yyyyMMdd"))
                    + today.format(DateTimeFormatter.ISO_DATE);
        }
    }

    static final class Decimals implements Shop {
        private static final BigDecimal RATE = new BigDecimal("0.19");

        @Override
        public String call(String text) {
            return RATE.multiply(BigDecimal.valueOf(text.length()))
                    .setScale(2, RoundingMode.HALF_EVEN)
                    .toPlainString();
        }
    }

    static final class Expressions implements Shop {
        private static final Pattern WORD = Pattern.compile("\\w+");

        @Override
        public String call(String text) {
            return WORD.matcher(text).replaceAll(match -> match.group().toUpperCase(Locale.ROOT)) + text.matches("a.*");
        }
    }

    static final class Signatures implements Shop {
        private static final ThreadLocal<MessageDigest> SHA = ThreadLocal.withInitial(Signatures::sha);

        private static MessageDigest sha() {
            try {
                return MessageDigest.getInstance("SHA-256");
            } catch (GeneralSecurityException e) {

                throw new IllegalStateException(e);
            }
        }

        @Override
        public String call(String text) {
            byte[] digest = SHA.get().digest(sha().digest(text.getBytes(UTF_8)));
            try {
                Signature verifier = Signature.getInstance("Ed25519");
                verifier.initVerify(KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(digest)));
                verifier.update(digest);
                return "" + verifier.verify(digest);
            } catch (GeneralSecurityException e) {
                return Base64.getEncoder().encodeToString(digest);
            }
        }
    }

    static final class Formats implements Shop {

        private static void require(boolean holds, String format, Object... arguments) throws Denied {
            if (!holds) {

                throw new Denied(format.formatted(arguments));
            }
        }

        @Override
        public String call(String text) throws Denied {
            if (text.length() > 1_000) {
                throw new Denied("no %s".formatted(text));
            }
            require(text.length() < 500, "%s is too long", text);
            return String.format("%-4s %02x 100%%", text, 7) + String.format(Locale.ROOT, "%.2f", 0.5);
        }
    }

    static final class HashTables implements Shop {

        @Override
        public String call(String text) {
            Map<String, Integer> counts = new HashMap<>();
            Set<String> seen = new HashSet<>();
            for (String word : text.split(" ", -1)) {
                counts.merge(word, 1, Integer::sum);
                seen.add(word);
            }
            return counts.get(text) + " " + seen.size() + Objects.hash(text);
        }
    }

    static final class Seeded implements Shop {
        private final Agreed agreed;

        Seeded(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public String call(String text) {
            List<String> words = new ArrayList<>(List.of("a", "b", text));
            Collections.shuffle(words, new Random(agreed.random().nextLong()));
            return words.toString() + new Random(text.hashCode()).nextInt(6);
        }
    }

    static final class Encoding implements Shop {
        private static final byte[] MAGIC = {1, 2};

        @Override
        public String call(String text) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (DataOutputStream out = new DataOutputStream(bytes)) {
                out.write(MAGIC);
                out.writeUTF(text);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            byte[] copy = new byte[2];
            System.arraycopy(MAGIC, 0, copy, 0, 2);
            copy[0]++;
            return HexFormat.of().formatHex(ByteBuffer.allocate(2).put(copy).array()) + bytes.size();
        }
    }

    static final class Language implements Shop {
        sealed interface Shape {}

        record Square(int side) implements Shape {}

        enum Dot implements Shape {
            SMALL,
            LARGE
        }

        private final transient ReentrantLock lock = new ReentrantLock();

        @Override
        public String call(String text) {
            Shape shape = text.isEmpty() ? Dot.values()[0] : new Square(text.length());
            assert shape != null;
            lock.lock();
            try {
                synchronized (this) {
                    return switch (shape) {
                        case Square(int side) -> shape + " " + side;
                        case Dot dot ->
                            switch (dot) {
                                case SMALL -> ".";
                                case LARGE ->
                                    CompletableFuture.completedFuture("o")
                                                    .thenApply(String::strip)
                                                    .isDone() + "";
                            };
                    };
                }
            } finally {
                lock.unlock();
            }
        }
    }

    // --- fields

    static final class Tables implements Shop {

        enum Tier {
            LOW,
            HIGH;
            private static final Map<String, Tier> BY_NAME = new HashMap<>();

            static {
                for (Tier tier : values()) {
                    BY_NAME.put(tier.name(), tier);
                }
            }
        }

        private static final int[] WEIGHTS = {7, 3, 1};
        private static final TreeMap<Integer, List<String>> FEES =
                new TreeMap<>(Map.of(0, Arrays.asList("low", "lower")));

        private static <T> T checked(T value) {
            if (value == null) {

                throw new IllegalArgumentException();
            }
            return value;
        }

        @Override
        public String call(String text) {
            List<String> fees =
                    new ArrayList<>(checked(FEES.floorEntry(text.length()).getValue()));
            checked(fees).add(text);
            for (List<String> each : FEES.values()) {
                fees.addAll(each);
            }
            int[] weights = WEIGHTS.clone();
            Arrays.sort(weights);
            List<Integer> keys = FEES.keySet().stream().collect(Collectors.toCollection(ArrayList::new));
            keys.add(weights[0]);
            return "" + fees + keys + WEIGHTS[text.length() % 3] + Tier.BY_NAME.get(text);
        }
    }

    static final class Helpers implements Shop {

        static final class Catalogue {
            private final StoredMap<String, Long> prices;
            private final List<String> recent;
            private long fee;

            Catalogue(StoredMap<String, Long> prices, List<String> recent) {
                this.prices = prices;
                this.recent = recent;
                this.fee = 3;
            }

            long add(String name) {
                prices.put(name, fee);
                recent.add(name);
                return prices.values(Span.all()).limit(9).count() + recent.size();
            }
        }

        final class Ids {

            long next() {
                return ++last;
            }
        }

        private final StoredMap<String, Long> prices = new StoredMap<>();
        private final List<String> recent = new ArrayList<>();
        private long last;
        private final transient Catalogue catalogue = new Catalogue(prices, recent);
        private final transient Ids ids = new Ids();

        @Override
        public String call(String text) {
            return catalogue.add(text) + " " + ids.next();
        }
    }

    static final class LocalInstances implements Shop {

        static final class Tally {
            static final Tally NONE = new Tally();
            private long sum;

            private void add(long amount) {
                sum += amount;
            }

            long sum() {
                return sum;
            }
        }

        @Override
        public String call(String text) {
            Tally tally = new Tally();
            tally.add(text.length());
            return tally.sum() + " " + Tally.NONE.sum();
        }
    }

    static final class Injected implements Shop {

        interface Source {
            long now();
        }

        static final class Wall implements Source {

            @Override
            public long now() {
                return System.nanoTime();
            }
        }

        private final transient Source source;
        private final transient Clock start = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
        private final transient Supplier<String> name = () -> "shop";
        private final transient Supplier<String> forStatus = () -> "" + System.nanoTime();

        Injected(Agreed agreed) {
            source = () -> agreed.time().getEpochSecond();
        }

        @Override
        public String toString() {
            return forStatus.get();
        }

        @Override
        public String call(String text) {
            return name.get() + source.now() + start.instant();
        }
    }

    static final class ForClients implements Shop {

        record Order(UUID id, long cents) {
            Order(long cents) {
                this(UUID.randomUUID(), cents);
            }

            @Override
            public String toString() {
                return "%.2f".formatted(cents / 100.0);
            }
        }

        private static final long LOADED = System.nanoTime();
        private final StoredValue<Order> order = new StoredValue<>();

        @Override
        public String toString() {
            return "up since " + LOADED;
        }

        @Override
        public String call(String text) {
            order.set(new Order(new UUID(0, 1), text.length()));
            return "" + order.get().orElseThrow().cents();
        }
    }

    static final class Mocked implements Shop {

        interface Prices {
            String of(String name);
        }

        private final transient Prices prices = (Prices) Proxy.newProxyInstance(
                Prices.class.getClassLoader(), new Class<?>[] {Prices.class}, (proxy, method, arguments) -> "1");

        @Override
        public String call(String text) {
            return prices.of(text);
        }
    }

    static final class LoggedCounters implements Shop {
        private static final Logger LOG = LoggerFactory.getLogger(LoggedCounters.class);
        private final transient AtomicLong calls = new AtomicLong();
        private final transient LongAdder characters = new LongAdder();
        private final transient Set<String> seen = new HashSet<>();

        @Override
        public String call(String text) {
            calls.incrementAndGet();
            characters.add(text.length());
            seen.add(text);
            LOG.debug(
                    "{} {} {} on {}",
                    calls.get(),
                    characters.sum(),
                    seen.size(),
                    Thread.currentThread().threadId());
            return text;
        }
    }

    static final class AgreedClock implements Shop {
        private final transient Clock clock;

        AgreedClock(Agreed agreed) {
            InstantSource source = agreed::time;
            clock = source.withZone(ZoneOffset.UTC);
        }

        @Override
        public String call(String text) {
            return LocalDate.now(clock).toString();
        }
    }

    static final class UnreadableContainers implements Shop {
        private final transient ThreadLocal<String> user = ThreadLocal.withInitial(() -> {
            throw new IllegalStateException("not set");
        });
        private final transient List<String> events;

        /** The view fails as a list does that another thread is changing. */
        UnreadableContainers() {
            List<String> all = new ArrayList<>();
            events = all.subList(0, 0);
            all.add("started");
        }

        @Override
        public String call(String text) {
            return text;
        }
    }

    static final class Parsing implements Shop {
        private final transient Properties settings = new Properties();

        @Override
        public String call(String text) {
            try {
                return Pattern.compile(text)
                        + LocalDate.parse(new Scanner(text).nextLine()).toString();
            } catch (DateTimeParseException e) {
                return settings.getProperty("error", "no date: ") + e.getParsedString();
            } catch (PatternSyntaxException e) {
                return e.getDescription();
            }
        }
    }
}
