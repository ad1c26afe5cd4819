package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.CallRules;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.Limits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ordinary Java that once broke clusters. {@link TwoReplicas} compares a replica that runs on with one that was restored. */
class ObjectFaultsTest {
    private static final CallRules LEVEL_1 = new CallRules(1, Limits.defaults());

    public interface Tags {
        /** Returns what the key has then. */
        String add(String key, String tag);
    }

    private static <T> T replicated(Class<T> type, Supplier<? extends T> object) {
        return new TwoReplicas(() -> ObjectService.of(type, object)).proxy(type);
    }

    private static void assertEnds(Reason reason, String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        InvocationException.class, e -> assertThat(e.reason()).isEqualTo(reason))
                .hasMessageContaining(message);
    }

    // --- a restored replica differs from one that ran on

    static final class Multimap implements Tags {
        private final Map<String, Set<String>> tags = new TreeMap<>();

        @Override
        public String add(String key, String tag) {
            tags.computeIfAbsent(key, k -> new HashSet<>()).add(tag);
            return tags.get(key).toString();
        }
    }

    @Test
    void aHashSetInsideAValueBecomesALinkedOne() {
        Tags tags = replicated(Tags.class, Multimap::new);
        tags.add("k", "b");
        assertThat(tags.add("k", "a")).isEqualTo("[b, a]");
    }

    record Account(String name, List<String> history) {}

    static final class Indexed implements Tags {
        private final Map<String, Account> byName = new TreeMap<>();
        private final List<Account> byAge = new ArrayList<>();

        @Override
        public String add(String key, String tag) {
            if (!byName.containsKey(key)) {
                byName.put(key, new Account(key, new ArrayList<>()));
                byAge.add(byName.get(key));
            }
            byName.get(key).history().add(tag);
            return byName.get(key).history() + " " + byAge.get(0).history();
        }
    }

    @Test
    void oneRecordInTwoCollectionsBecomesTwo() {
        Tags tags = replicated(Tags.class, Indexed::new);
        assertThat(tags.add("k", "b")).isEqualTo("[b] [b]");
        assertThat(tags.add("k", "a")).isEqualTo("[b, a] [b]");
    }

    static final class Unmodifiable implements Tags {
        private final Map<String, List<String>> tags = new TreeMap<>();

        @Override
        public String add(String key, String tag) {
            if (tags.putIfAbsent(key, List.of(tag)) != null) {
                tags.get(key).add(tag);
            }
            return tags.get(key).toString();
        }
    }

    @Test
    void anUnmodifiableListInsideAValueBecomesMutable() {
        Tags tags = replicated(Tags.class, Unmodifiable::new);
        tags.add("k", "b");
        assertThat(tags.add("k", "a")).isEqualTo("[b, a]");
    }

    // --- a state that cannot be written, or is written and cannot be read

    static final class CaseInsensitive implements Tags {
        private final Map<String, SortedSet<String>> tags = new TreeMap<>();

        @Override
        public String add(String key, String tag) {
            tags.computeIfAbsent(key, k -> new TreeSet<>(String.CASE_INSENSITIVE_ORDER))
                    .add(tag);
            return tags.get(key).toString();
        }
    }

    @Test
    void aComparatorInsideAValueIsRefused() {
        Tags tags = replicated(Tags.class, CaseInsensitive::new);
        assertEnds(
                Reason.REFUSED,
                "CaseInsensitive.tags: a set or map inside a value is sorted by a comparator",
                () -> tags.add("k", "b"));
    }

    static final class Slots implements Tags {
        /** What one writes after the hint "is an array: use a List". */
        private final List<String> slots = Arrays.asList(new String[3]);

        @Override
        public String add(String key, String tag) {
            slots.set(key.length(), tag);
            return slots.toString();
        }
    }

    @Test
    void aListOfFixedSizeWorks() {
        Tags tags = replicated(Tags.class, Slots::new);
        tags.add("k", "b");
        assertThat(tags.add("", "a")).isEqualTo("[a, b, null]");
    }

    public record Signers(List<String> names) {
        public Signers {
            if (names.isEmpty()) {
                throw new IllegalArgumentException("nobody could sign");
            }
        }
    }

    public interface Keys {
        void register(String key, Signers signers);

        void revoke(String key, String name);

        @ReadOnly
        Signers of(String key);
    }

    static final class Registry implements Keys {
        private final Map<String, Signers> keys = new TreeMap<>();

        @Override
        public void register(String key, Signers signers) {
            keys.put(key, signers);
        }

        @Override
        public void revoke(String key, String name) {
            keys.get(key).names().remove(name);
        }

        @Override
        public Signers of(String key) {
            return keys.get(key);
        }
    }

    @Test
    void aChangeThatARecordsConstructorWouldRefuseIsUndone() {
        Keys keys = replicated(Keys.class, Registry::new);
        keys.register("k", new Signers(List.of("ann", "bob")));
        keys.revoke("k", "bob");
        assertEnds(Reason.REFUSED, "Registry.keys: a value cannot be read back", () -> keys.revoke("k", "ann"));
        assertThat(keys.of("k").names()).containsExactly("ann");
    }

    // --- calls

    public interface Bank {
        void deposit(String account, long cents);

        void transfer(String from, String to, long cents);

        @ReadOnly
        long total();

        int count(Collection<String> names);

        @ReadOnly
        @StoredOrder
        Collection<Long> amounts();

        @ReadOnly
        Map<String, Long> all();

        void close(String account) throws Refusal;
    }

    public static class Refusal extends Exception {
        public Refusal(String message) {
            super(message);
        }
    }

    public static final class NoSuchAccount extends Refusal {
        public NoSuchAccount(String message) {
            super(message);
        }
    }

    static final class Vault implements Bank {
        private final Map<String, Long> balances = new TreeMap<>();

        @Override
        public void deposit(String account, long cents) {
            balances.merge(account, cents, Long::sum);
        }

        @Override
        public void transfer(String from, String to, long cents) {
            deposit(from, -cents);
            deposit(to, cents);
        }

        @Override
        public long total() {
            return balances.values().stream().mapToLong(cents -> cents).sum();
        }

        @Override
        public int count(Collection<String> names) {
            return names.size();
        }

        @Override
        public Collection<Long> amounts() {
            return balances.values();
        }

        @Override
        public Map<String, Long> all() {
            return Collections.unmodifiableMap(balances);
        }

        @Override
        public void close(String account) throws Refusal {
            balances.clear();
            throw new NoSuchAccount(account);
        }
    }

    private final Bank bank = replicated(Bank.class, Vault::new);

    @Test
    void aNullArgumentLeavesNoHalfChange() {
        bank.deposit("ann", 100);
        assertEnds(Reason.SERVICE_FAILED, "", () -> bank.transfer("ann", null, 30));
        assertThat(bank.total()).isEqualTo(100);
    }

    @Test
    void aTreeSetIsACollection() {
        assertThat(bank.count(new TreeSet<>(List.of("a", "b")))).isEqualTo(2);
    }

    @Test
    void theValuesOfASortedMapKeepTheirOrder() {
        bank.deposit("ann", 5);
        bank.deposit("bob", 1);
        assertThat(bank.amounts()).containsExactly(5L, 1L);
    }

    @Test
    void anUnmodifiableViewKeepsItsOrder() {
        bank.deposit("anna", 5);
        bank.deposit("bob", 1);
        assertThat(bank.all().keySet()).containsExactly("anna", "bob");
    }

    @Test
    void belowLevel5ASubclassArrivesAsTheDeclaredExceptionAndChangesNothing() {
        Bank old = new TwoReplicas(() -> ObjectService.of(Bank.class, Vault::new), LEVEL_1).proxy(Bank.class);
        old.deposit("ann", 5);
        assertThatThrownBy(() -> old.close("ann"))
                .isExactlyInstanceOf(Refusal.class)
                .hasMessage("ann");
        assertThat(old.total()).isEqualTo(5);
    }

    @Test
    void aSubclassArrivesAsItselfAndChangesNothing() {
        bank.deposit("ann", 5);
        assertThatThrownBy(() -> bank.close("ann"))
                .isExactlyInstanceOf(NoSuchAccount.class)
                .hasMessage("ann");
        assertThat(bank.total()).isEqualTo(5);
    }

    // --- the texts of exceptions

    public interface Parser {
        long parse(String how) throws IllegalArgumentException, ArithmeticException, NumberFormatException, Refusal;
    }

    private static long parse(String how) throws Refusal {
        return switch (how) {
            case "overflow" -> Math.addExact(Long.MAX_VALUE, how.length());
            case "divide" -> 1 / (how.length() - "divide".length());
            case "number" -> Long.parseLong(how);
            case "pattern" -> Pattern.compile(how + "(").flags();
            case "wrapped" -> throw new IllegalArgumentException(catchThrowable(() -> parse("overflow")));
            case "explained" -> throw new IllegalArgumentException("my text", catchThrowable(() -> parse("overflow")));
            case "lambda" -> Optional.<Long>empty().orElseThrow(() -> new NumberFormatException("my text"));
            case "refusal" -> throw new Refusal("my text");
            default -> throw new IllegalArgumentException("my text");
        };
    }

    @ParameterizedTest
    @CsvSource({
        "overflow, ArithmeticException,",
        "divide, ArithmeticException,",
        "number, NumberFormatException,",
        "pattern, IllegalArgumentException,",
        "wrapped, IllegalArgumentException,",
        "explained, IllegalArgumentException, my text",
        "lambda, NumberFormatException, my text",
        "refusal, Refusal, my text",
        "own, IllegalArgumentException, my text"
    })
    void onlyTheUsersOwnTextsReachTheCaller(String how, String type, String message) {
        Parser parser = replicated(Parser.class, () -> (Parser) ObjectFaultsTest::parse);
        Throwable thrown = catchThrowable(() -> parser.parse(how));
        assertThat(thrown.getClass().getSimpleName()).isEqualTo(type);
        assertThat(thrown.getMessage()).isEqualTo(message);
    }
}
