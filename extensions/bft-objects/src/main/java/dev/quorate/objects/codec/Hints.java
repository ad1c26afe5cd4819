package dev.quorate.objects.codec;

import java.time.Clock;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.random.RandomGenerator;

/** What to use instead of a type that cannot be replicated. */
final class Hints {
    private Hints() {}

    /** Follows the name of the type. */
    static String instead(Class<?> type) {
        if (HashMap.class.isAssignableFrom(type) || HashSet.class.isAssignableFrom(type)) {
            return "has an order that may differ from machine to machine: use a Tree"
                    + type.getSimpleName().replace("Hash", "").replace("Linked", "") + ", or a Linked"
                    + type.getSimpleName()
                    + " where the order of arrival is meant";
        } else if (RandomGenerator.class.isAssignableFrom(type)) {
            return "differs from machine to machine: use the random numbers of Agreed";
        } else if (Clock.class.isAssignableFrom(type)) {
            return "differs from machine to machine: use the time of Agreed";
        } else if (type == ZonedDateTime.class || ZoneId.class.isAssignableFrom(type) || type == Date.class) {
            return "depends on the machine's rules for time zones: use Instant, OffsetDateTime or LocalDateTime";
        } else if (type == Currency.class) {
            return "depends on the JDK's list of currencies: use its code as a String, or an enum of your currencies";
        } else if (Queue.class.isAssignableFrom(type)) {
            return "cannot be inside of a value: use Deque or List";
        } else if (Map.class.isAssignableFrom(type)) {
            return "cannot be written: use Map, SortedMap or LinkedHashMap";
        } else if (Collection.class.isAssignableFrom(type)) {
            return "cannot be written: use List, Deque, Set, SortedSet or LinkedHashSet";
        } else if (type.isArray()) {
            return "is an array: use a List";
        } else if (type == Object.class || type.isInterface()) {
            return "may be anything: use a record, or a sealed interface of records";
        } else if (Number.class.isAssignableFrom(type)) {
            return "cannot be written: use int, long, double, BigInteger or BigDecimal";
        }
        return "cannot be written: make it a record or an enum";
    }
}
