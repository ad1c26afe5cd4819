package example.check;

import dev.quorate.objects.Agreed;
import dev.quorate.objects.LocalEffectsOnly;
import dev.quorate.objects.StoredValue;
import java.io.File;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.InetAddress;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Currency;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refused services, each followed by what its author writes after reading the refusal. */
@SuppressWarnings("all") // Half of them are wrong on purpose.
final class Remedies {
    private Remedies() {}

    /** A part of the refusal, which the class with the suffix {@code Mended} follows. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Advised {
        String value();
    }

    // --- code

    @Advised("agreed.time()")
    static final class Time implements Shop {

        @Override
        public String call(String text) {
            return Instant.now().toString();
        }
    }

    static final class TimeMended implements Shop {
        private final Agreed agreed;

        TimeMended(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public String call(String text) {
            return agreed.time().toString();
        }
    }

    @Advised("agreed.random()")
    static final class Chance implements Shop {

        @Override
        public String call(String text) {
            return "" + Math.random();
        }
    }

    static final class ChanceMended implements Shop {
        private final Agreed agreed;

        ChanceMended(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public String call(String text) {
            return "" + agreed.random().nextDouble();
        }
    }

    @Advised("Read it in the factory")
    static final class Setting implements Shop {

        @Override
        public String call(String text) {
            return System.getProperty("java.vendor");
        }
    }

    static final class SettingMended implements Shop {
        private final String vendor = System.getProperty("java.vendor");

        @Override
        public String call(String text) {
            return vendor;
        }
    }

    @Advised("Pass its contents in a call")
    static final class Disk implements Shop {

        @Override
        public String call(String text) {
            return "" + new File(text).length();
        }
    }

    static final class DiskMended implements Shop {

        @Override
        public String call(String text) {
            return "" + text.length();
        }
    }

    @Advised("Pass the data in a call")
    static final class Remote implements Shop {

        @Override
        public String call(String text) {
            return "" + InetAddress.getLoopbackAddress();
        }
    }

    static final class RemoteMended implements Shop {

        @Override
        public String call(String text) {
            return text;
        }
    }

    @Advised("on the calling thread")
    static final class Threads implements Shop {

        @Override
        public String call(String text) {
            return text.lines().parallel().collect(Collectors.joining());
        }
    }

    static final class ThreadsMended implements Shop {

        @Override
        public String call(String text) {
            return text.lines().collect(Collectors.joining());
        }
    }

    @Advised("ZoneOffset.UTC")
    static final class Zone implements Shop {
        private final Agreed agreed;

        Zone(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public String call(String text) {
            return agreed.time().atZone(ZoneId.systemDefault()).toString();
        }
    }

    static final class ZoneMended implements Shop {
        private final Agreed agreed;

        ZoneMended(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public String call(String text) {
            return agreed.time().atZone(ZoneOffset.UTC).toString();
        }
    }

    @Advised("a fixed ZoneOffset")
    static final class ZoneName implements Shop {
        private final Agreed agreed;

        ZoneName(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public String call(String text) {
            return agreed.time().atZone(ZoneId.of("Asia/Tokyo")).toString();
        }
    }

    static final class ZoneNameMended implements Shop {
        private final Agreed agreed;

        ZoneNameMended(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public String call(String text) {
            return agreed.time().atZone(ZoneOffset.ofHours(9)).toString();
        }
    }

    @Advised("String.format(Locale.ROOT, ...) and toUpperCase(Locale.ROOT)")
    static final class Format implements Shop {

        @Override
        public String call(String text) {
            return String.format("%,.2f i", text.length() * 1e3).toUpperCase();
        }
    }

    static final class FormatMended implements Shop {

        @Override
        public String call(String text) {
            return String.format(Locale.ROOT, "%,.2f i", text.length() * 1e3).toUpperCase(Locale.ROOT);
        }
    }

    @Advised("patterns of digits")
    static final class Day implements Shop {

        @Override
        public String call(String text) {
            return LocalDate.EPOCH.format(DateTimeFormatter.ofPattern("d MMMM yyyy"));
        }
    }

    static final class DayMended implements Shop {

        @Override
        public String call(String text) {
            return LocalDate.EPOCH.format(DateTimeFormatter.ofPattern("dd.MM.yyyy", Locale.ROOT));
        }
    }

    @Advised("Write \\n")
    static final class Line implements Shop {

        @Override
        public String call(String text) {
            return text + System.lineSeparator();
        }
    }

    static final class LineMended implements Shop {

        @Override
        public String call(String text) {
            return text + "\n";
        }
    }

    @Advised("Compute the result in another way")
    static final class Unknown implements Shop {

        @Override
        public String call(String text) {
            return "" + System.identityHashCode(text);
        }
    }

    static final class UnknownMended implements Shop {

        @Override
        public String call(String text) {
            return "" + text.hashCode();
        }
    }

    @Advised("@LocalEffectsOnly")
    static final class Metric implements Shop {
        private final transient LongAdder nanos = new LongAdder();

        @Override
        public String call(String text) {
            nanos.add(System.nanoTime());
            return text;
        }
    }

    static final class MetricMended implements Shop {
        private final transient LongAdder nanos = new LongAdder();

        @LocalEffectsOnly
        private long start() {
            return System.nanoTime();
        }

        @LocalEffectsOnly
        private void timeSince(long start) {
            nanos.add(System.nanoTime() - start);
        }

        @Override
        public String call(String text) {
            long start = start();
            String result = text.strip();
            timeSince(start);
            return result;
        }
    }

    @Advised("let a static method draw such values at the client")
    static final class Drawn implements Shop {

        record Id(UUID value) {
            Id {
                value = value == null ? UUID.randomUUID() : value;
            }
        }

        private final StoredValue<Id> id = new StoredValue<>();

        @Override
        public String call(String text) {
            return "" + id.get();
        }
    }

    static final class DrawnMended implements Shop {

        record Id(UUID value) {

            static Id next() {
                return new Id(UUID.randomUUID());
            }
        }

        private final StoredValue<Id> id = new StoredValue<>();

        @Override
        public String call(String text) {
            return "" + id.get();
        }
    }

    // --- state that nothing saves

    @Advised("in the service's state")
    static final class Static implements Shop {
        private static String last = "";

        @Override
        public String call(String text) {
            String before = last;
            last = text;
            return before;
        }
    }

    static final class StaticMended implements Shop {
        private String last = "";

        @Override
        public String call(String text) {
            String before = last;
            last = text;
            return before;
        }
    }

    @Advised("a field of the replicated object that is not transient")
    static final class Numbers implements Shop {
        private transient long last;

        @Override
        public String call(String text) {
            return "" + ++last;
        }
    }

    static final class NumbersMended implements Shop {
        private long last;

        @Override
        public String call(String text) {
            return "" + ++last;
        }
    }

    @Advised("Make a constant final")
    static final class Tiers implements Shop {
        static Map<Integer, String> TIERS = new TreeMap<>(Map.of(10, "small", 101, "medium", 1_002, "large"));

        @Override
        public String call(String text) {
            return TIERS.entrySet().stream()
                    .filter(tier -> String.valueOf(text).length() <= tier.getKey())
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElse("none");
        }
    }

    static final class TiersMended implements Shop {
        static final Map<Integer, String> TIERS = new TreeMap<>(Map.of(10, "small", 101, "medium", 1_002, "large"));

        @Override
        public String call(String text) {
            return TIERS.entrySet().stream()
                    .filter(tier -> String.valueOf(text).length() <= tier.getKey())
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElse("none");
        }
    }

    // --- fields that cannot be restored

    @Advised("Tree or Linked")
    static final class Hashed implements Shop {
        private final Set<String> names = new HashSet<>();

        @Override
        public String call(String text) {
            names.add(text);
            return names.toString();
        }
    }

    static final class HashedMended implements Shop {
        private final Set<String> names = new java.util.LinkedHashSet<>();

        @Override
        public String call(String text) {
            names.add(text);
            return names.toString();
        }
    }

    @Advised("make it final")
    static final class Variable implements Shop {
        private List<String> names = new ArrayList<>();

        @Override
        public String call(String text) {
            names.add(text);
            return names.toString();
        }
    }

    static final class VariableMended implements Shop {
        private final List<String> names = new ArrayList<>();

        @Override
        public String call(String text) {
            names.add(text);
            return names.toString();
        }
    }

    @Advised("create the collection where the field is declared")
    static final class Missing implements Shop {
        private final List<String> names = null;

        @Override
        public String call(String text) {
            names.add(text);
            return names.toString();
        }
    }

    static final class MissingMended implements Shop {
        private final List<String> names = new ArrayList<>();

        @Override
        public String call(String text) {
            names.add(text);
            return names.toString();
        }
    }

    @Advised("make one of them transient")
    static final class Alias implements Shop {
        private final List<String> names = new ArrayList<>();
        private final List<String> same = names;

        @Override
        public String call(String text) {
            same.add(text);
            return names.toString();
        }
    }

    static final class AliasMended implements Shop {
        private final List<String> names = new ArrayList<>();
        private final transient List<String> same = names;

        @Override
        public String call(String text) {
            same.add(text);
            return names.toString();
        }
    }

    @Advised("make it transient if it is a view")
    static final class View implements Shop {
        private final List<byte[]> blobs = new ArrayList<>();
        private final List<byte[]> view = Collections.unmodifiableList(blobs);

        @Override
        public String call(String text) {
            blobs.add(new byte[1]);
            return "" + view.size();
        }
    }

    static final class ViewMended implements Shop {
        private final List<byte[]> blobs = new ArrayList<>();
        private final transient List<byte[]> view = Collections.unmodifiableList(blobs);

        @Override
        public String call(String text) {
            blobs.add(new byte[1]);
            return "" + view.size();
        }
    }

    @Advised("make views where they are used")
    static final class Part implements Shop {
        private final TreeMap<String, String> names = new TreeMap<>();
        private final Map<String, String> early = names.headMap("m");

        @Override
        public String call(String text) {
            names.put("" + text, "");
            return early.toString();
        }
    }

    static final class PartMended implements Shop {
        private final TreeMap<String, String> names = new TreeMap<>();

        @Override
        public String call(String text) {
            names.put("" + text, "");
            return names.headMap("m").toString();
        }
    }

    @Advised("remove final")
    static final class Blob implements Shop {
        private final byte[] blob = new byte[1];

        @Override
        public String call(String text) {
            return "" + blob[0]++;
        }
    }

    static final class BlobMended implements Shop {
        private byte[] blob = new byte[1];

        @Override
        public String call(String text) {
            return "" + blob[0]++;
        }
    }

    @Advised("is an array: use a List")
    static final class Table implements Shop {
        private long[] sums = {0};

        @Override
        public String call(String text) {
            return "" + sums[0]++;
        }
    }

    static final class TableMended implements Shop {
        private final List<Long> sums = new ArrayList<>(List.of(0L));

        @Override
        public String call(String text) {
            return "" + sums.set(0, sums.get(0) + 1);
        }
    }

    @Advised("make it transient if it is a helper without state, a log or a metric")
    static final class Logging implements Shop {
        private final Logger log = LoggerFactory.getLogger("shop");

        @Override
        public String call(String text) {
            log.trace(text);
            return text;
        }
    }

    static final class LoggingMended implements Shop {
        private final transient Logger log = LoggerFactory.getLogger("shop");

        @Override
        public String call(String text) {
            log.trace(text);
            return text;
        }
    }

    @Advised("use the random numbers of Agreed")
    static final class Dice implements Shop {
        private Random dice = new Random(1);

        @Override
        public String call(String text) {
            return "" + dice.nextInt(6);
        }
    }

    static final class DiceMended implements Shop {
        private final Agreed agreed;

        DiceMended(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public String call(String text) {
            return "" + agreed.random().nextInt(6);
        }
    }

    @Advised("use Instant, OffsetDateTime or LocalDateTime")
    static final class Zoned implements Shop {
        private java.time.ZonedDateTime at;
        private final Agreed agreed;

        Zoned(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public String call(String text) {
            at = agreed.time().atZone(ZoneOffset.UTC);
            return "" + at;
        }
    }

    static final class ZonedMended implements Shop {
        private java.time.OffsetDateTime at;
        private final Agreed agreed;

        ZonedMended(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public String call(String text) {
            at = agreed.time().atOffset(ZoneOffset.UTC);
            return "" + at;
        }
    }

    @Advised("an enum of your currencies")
    static final class Money implements Shop {
        private Currency currency;

        @Override
        public String call(String text) {
            return "" + currency;
        }
    }

    static final class MoneyMended implements Shop {

        enum Unit {
            EUR,
            JPY
        }

        private Unit currency = Unit.EUR;

        @Override
        public String call(String text) {
            return "" + currency;
        }
    }
}
