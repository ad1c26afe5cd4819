package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.call.SampleCalls;
import dev.quorate.objects.evolution.Defaults;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.objects.tools.SharedMap;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.ToolboxRules;
import dev.quorate.objects.tools.WorkItem;
import dev.quorate.objects.tools.WorkQueue;
import dev.quorate.simulator.Simulation;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a client's bytes and a service's slips can do at level 3. */
class BadCallsTest {
    private static final int MIB = 1 << 20;

    enum Kind {
        PLAIN
    }

    record Money(long cents, String currency) {
        static final Money NOTHING = new Money(0, "EUR");
    }

    record Order(UUID id, long cents) {
        Order(long cents) {
            this(newId(), cents);
        }

        private static UUID newId() {
            return UUID.randomUUID();
        }
    }

    record Stamp(Instant at, long cents) {
        private static final Instant START = Instant.ofEpochSecond(new Random().nextInt());

        Stamp(long cents) {
            this(START, cents);
        }
    }

    record Note(long cents, Money fee, Kind kind, List<String> tags) {
        Note(long cents) {
            this(cents, Money.NOTHING, Kind.PLAIN, List.of("of " + cents));
        }
    }

    record Marked(long cents, int digits) {
        @Defaults
        Marked(long cents) {
            this(cents, (int) Long.toString(cents).chars().count());
        }
    }

    static final class TooFew extends Exception {
        private static final long serialVersionUID = 1;
        final long available;
        final long wanted;

        TooFew(long wanted, long available) {
            super(available + " of " + wanted);
            this.wanted = wanted;
            this.available = available;
        }
    }

    static final class Rejected extends Exception {
        private static final long serialVersionUID = 1;
        final String code;

        Rejected(String message) {
            this(message, "GENERAL");
        }

        Rejected(String message, String code) {
            super(message);
            this.code = code;
        }
    }

    interface Shop {
        void order(Order order);

        void stamp(Stamp stamp);

        String note(Note note);

        int mark(Marked marked);

        int days(Set<LocalDateTime> days);

        void pay(BigDecimal amount);

        void store(int number, int bytes);

        List<String> takeAll();

        void swallow();

        void fail();

        void take() throws TooFew;

        void pass() throws Rejected;

        @ReadOnly
        long peek();
    }

    static final class Counter implements Shop {
        private final StoredMap<Integer, String> texts = new StoredMap<>();
        private long calls;

        @Override
        public void order(Order order) {}

        @Override
        public void stamp(Stamp stamp) {}

        @Override
        public String note(Note note) {
            return note.fee().currency() + note.tags();
        }

        @Override
        public int mark(Marked marked) {
            return marked.digits();
        }

        @Override
        public int days(Set<LocalDateTime> days) {
            return days.size();
        }

        @Override
        public void pay(BigDecimal amount) {}

        @Override
        public void store(int number, int bytes) {
            texts.put(number, "x".repeat(bytes));
        }

        @Override
        public List<String> takeAll() {
            calls++;
            return texts.values(Span.all()).toList();
        }

        @Override
        public void swallow() {
            try {
                takeAll();
            } catch (RuntimeException e) {
                calls++;
            }
        }

        @Override
        public void fail() {
            calls++;
            throw new AssertionError();
        }

        @Override
        public void take() throws TooFew {
            throw new TooFew(100, 7);
        }

        @Override
        public void pass() throws Rejected {
            throw new Rejected("the account is frozen", "FROZEN");
        }

        @Override
        public long peek() {
            return calls;
        }
    }

    /** The interface of a client that leaves out all components but one. */
    @KnownAs("Shop")
    interface Shorter {
        @KnownAs("Order")
        record ShortOrder(long cents) {}

        @KnownAs("Stamp")
        record ShortStamp(long cents) {}

        @KnownAs("Note")
        record ShortNote(long cents) {}

        @KnownAs("Marked")
        record ShortMarked(long cents) {}

        void order(ShortOrder order);

        void stamp(ShortStamp stamp);

        String note(ShortNote note);

        int mark(ShortMarked marked);
    }

    private final LocalClient client = LocalClient.of(ObjectService.of(Shop.class, Counter::new), CallRules.newest());
    private final Shop shop = ObjectClient.of(Shop.class, client);
    private final Shorter shorter = ObjectClient.of(Shorter.class, client);

    private void assertRefused(String reason, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(
                        InvocationException.class,
                        e -> assertThat(e.reason()).isEqualTo(InvocationException.Reason.REFUSED));
        assertThat(shop.peek()).as("the plain field").isZero();
    }

    @Test
    void aClientCannotChooseAConstructorThatDrawsAnIdOrATime() {
        assertRefused("@Defaults", () -> shorter.order(new Shorter.ShortOrder(1)));
        assertRefused("@Defaults", () -> shorter.stamp(new Shorter.ShortStamp(1)));
    }

    @Test
    void recordsStillEvolveThroughAPlainOrMarkedConstructor() {
        assertThat(shorter.note(new Shorter.ShortNote(5))).isEqualTo("EUR[of 5]");
        assertThat(shorter.mark(new Shorter.ShortMarked(123))).isEqualTo(3);
    }

    @Test
    void valuesThatTakeQuadraticTimeAreRefusedAndOrdinaryOnesAreNot() {
        LocalDate first = LocalDate.of(2027, 1, 1);
        Set<LocalDateTime> colliding = new LinkedHashSet<>();
        Set<LocalDateTime> ordinary = new LinkedHashSet<>();
        for (LocalDate day = first; ordinary.size() < 5000; day = day.plusDays(1)) {
            ordinary.add(day.atStartOfDay());
            if (colliding.size() < 100) {
                colliding.add(day.atTime(LocalTime.ofNanoOfDay(day.hashCode())));
            }
        }

        assertRefused("one hash code", () -> shop.days(colliding));
        assertThat(shop.days(ordinary)).isEqualTo(5000);
        assertRefused("at most 512", () -> shop.pay(new BigDecimal(BigInteger.TEN.pow(2000))));
        shop.pay(new BigDecimal(BigInteger.TEN.pow(1000)));
    }

    @Test
    void aCallPastItsBudgetChangesNoField() {
        shop.store(0, MIB - 100);
        shop.store(1, MIB - 100);
        assertRefused("maxResultBytes", shop::takeAll);

        IntStream.range(2, 34).forEach(number -> shop.store(number, MIB - 100));
        assertRefused("maxCallReadBytes", shop::takeAll);
        assertRefused("maxCallReadBytes", shop::swallow);
    }

    @Test
    void aFailedAssertionChangesNoField() {
        assertRefused("AssertionError", shop::fail);
    }

    @Test
    void aUnitTestSeesWhichAssertionHasFailed() {
        assertThatThrownBy(shop::fail).hasRootCauseInstanceOf(AssertionError.class);
    }

    @Test
    void anExceptionKeepsItsFieldsAndItsMessage() {
        assertThatThrownBy(shop::take).hasMessage("7 of 100").hasFieldOrPropertyWithValue("available", 7L);
        assertThatThrownBy(shop::pass)
                .hasMessage("the account is frozen")
                .hasFieldOrPropertyWithValue("code", "FROZEN");
    }

    /** Otherwise such an item would stay first in its queue for ever. */
    @Test
    void aQueueStillPassesOverAnItemThatNoClientCanGet() throws InterruptedException {
        CallRules small = new CallRules(3, CallRules.newest().limits().with(Limit.MAX_RESULT_BYTES, 1000));
        WorkQueue<String> jobs = Toolbox.of(
                        LocalClient.of(
                                Toolbox.service(ToolboxRules.forNewCluster().openToAll()), small),
                        "ann")
                .queue("jobs", String.class);
        jobs.put("x".repeat(2000));
        jobs.put("small");

        try (WorkItem<String> item = jobs.take(Duration.ofMinutes(1))) {
            assertThat(item.value()).isEqualTo("small");
        }
    }

    record Plan(Set<Task> tasks) {}

    private static Plan plan(IntFunction<Task> tasks) {
        return new Plan(IntStream.range(0, 1000).mapToObj(tasks).collect(Collectors.toSet()));
    }

    @Test
    void aValueInTheToolboxCannotKeepItsReadersBusy() {
        SharedMap<Plan> plans = Toolbox.of(
                        LocalClient.of(
                                Toolbox.service(ToolboxRules.forNewCluster().openToAll())),
                        "ann")
                .map("plans", Plan.class);
        plans.put("ordinary", plan(i -> new Task(0, i)));
        plans.put("colliding", plan(i -> new Task(0, (long) i << Integer.SIZE | i)));

        assertThat(plans.get("ordinary")).isPresent();
        assertThatThrownBy(() -> plans.get("colliding")).rootCause().hasMessageContaining("one hash code");
    }

    interface Log {
        void add();
    }

    static final class Before implements Log {
        enum Status {
            OPEN
        }

        private final StoredValue<Before.Status> status = new StoredValue<>();

        @Override
        public void add() {
            status.set(Before.Status.OPEN);
        }
    }

    static final class After implements Log {
        enum Status {
            OPEN,
            FROZEN
        }

        private final StoredValue<After.Status> status = new StoredValue<>();

        @Override
        public void add() {
            status.set(After.Status.OPEN);
        }
    }

    @Test
    @Tag("long")
    void anUnusedConstantStopsAnUpgradeAtItsFirstReplica() {
        try (TestCluster cluster =
                TestCluster.of(() -> ObjectService.of(Log.class, Before::new)).open()) {
            Log log = ObjectClient.of(Log.class, cluster.client(0));

            assertThatThrownBy(() -> cluster.upgradeInTurn(() -> ObjectService.of(Log.class, After::new), log::add))
                    .hasMessageContaining("The new code of replica 0")
                    .hasMessageContaining("the collection Log.status");
            log.add();
        }
    }

    interface Till {
        void order(Order order);

        void open(String password);
    }

    static final class Orders implements Till {
        private final StoredQueue<Order> orders = new StoredQueue<>();

        @Override
        public void order(Order order) {
            orders.add(order);
        }

        @Override
        public void open(String password) {
            throw new IllegalArgumentException("wrong password");
        }
    }

    @Test
    @Tag("long")
    void theSimulationSendsAlteredCallsAndNamesMethodsThatNeverSucceeded() {
        Simulation simulation = ObjectSimulation.of(Till.class, Orders::new);
        simulation.requireHolds(3);

        assertThat(simulation.remarks()).singleElement().asString().contains("Till.open");
    }

    @Test
    void alteredCallsReachTheConstructorsThatAClientCanChoose() {
        ObjectService service = ObjectService.of(Till.class, Orders::new);
        LocalClient local = LocalClient.of(service);
        Random random = new Random(1);

        assertThat(Stream.generate(() ->
                                local.invoke(new SampleCalls(service.objects().signatures()).altered(random)))
                        .limit(100)
                        .map(call -> call.handle((result, failure) -> failure == null ? "done" : failure.getMessage())
                                .join()))
                .contains("done")
                .anyMatch(end -> end.contains("@Defaults"))
                .noneMatch(end -> end.contains("malformed"));
    }

    /** Compares only one of its components. */
    record Task(int rank, long number) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            return Integer.compare(rank, other.rank);
        }
    }

    interface Tasks {
        default int count(Set<Task> tasks) {
            return tasks.size();
        }
    }

    static final class TaskCounter implements Tasks {}

    private static int count(IntFunction<Task> tasks) {
        return ObjectClient.of(Tasks.class, LocalClient.of(ObjectService.of(Tasks.class, TaskCounter::new)))
                .count(IntStream.range(0, 1000).mapToObj(tasks).collect(Collectors.toSet()));
    }

    @Test
    void keysThatCompareAsEqualCannotFillOneBucket() {
        assertThat(count(i -> new Task(i, 0))).isEqualTo(1000);
        assertThatThrownBy(() -> count(i -> new Task(0, (long) i << Integer.SIZE | i)))
                .hasMessageContaining("more than 256");
    }
}
