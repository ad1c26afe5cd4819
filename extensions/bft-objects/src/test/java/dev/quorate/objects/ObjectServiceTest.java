package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.objects.Accounts.OverdrawnException;
import dev.quorate.objects.Accounts.UnknownAccountException;
import dev.quorate.objects.call.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class ObjectServiceTest {
    private final TwoReplicas cluster = new TwoReplicas(() -> ObjectService.of(Accounts.class, Ledger::new));
    private final Accounts accounts = cluster.proxy(Accounts.class);

    @Test
    void callsReachTheObject() throws Exception {
        assertThat(accounts.deposit("ann", 100)).isEqualTo(100);
        assertThat(accounts.deposit("ann", 5)).isEqualTo(105);
        accounts.withdraw("ann", 20);
        assertThat(accounts.balance("ann")).contains(85L);
        assertThat(accounts.balance("bob")).isEmpty();
        assertThat(accounts.all()).containsExactly(Map.entry("ann", 85L));
    }

    @Test
    void declaredExceptionsArriveAsWhatTheyAre() {
        accounts.deposit("ann", 100);

        assertThatThrownBy(() -> accounts.withdraw("ann", 130))
                .isInstanceOfSatisfying(
                        OverdrawnException.class, e -> assertThat(e.missing()).isEqualTo(30))
                .hasMessage("30 cents are missing");
        assertThatThrownBy(() -> accounts.withdraw("bob", 1))
                .isExactlyInstanceOf(UnknownAccountException.class)
                .hasMessage("no account bob");
    }

    @Test
    void otherExceptionsSayThatTheServiceFailed() {
        accounts.deposit("ann", Long.MAX_VALUE);

        assertThatThrownBy(() -> accounts.deposit("ann", 1))
                .isInstanceOfSatisfying(
                        InvocationException.class, e -> assertThat(e.reason()).isEqualTo(Reason.SERVICE_FAILED))
                .satisfies(e -> assertThat(e.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().equals(ObjectServiceTest.class.getName())));
    }

    @Test
    void timeAndRandomnessAreAgreed() {
        accounts.deposit("ann", 1);
        Instant first = accounts.lastDeposit("ann").orElseThrow();
        cluster.pass(Duration.ofSeconds(3));
        accounts.deposit("ann", 1);

        assertThat(accounts.lastDeposit("ann")).contains(first.plusSeconds(3));
        assertThat(accounts.openVault()).isNotEqualTo(accounts.openVault());
    }

    @Test
    void readOnlyMethodsAreNotOrdered() {
        accounts.deposit("ann", 1);
        accounts.balance("ann");
        accounts.all();

        assertThat(cluster.ordered()).isEqualTo(1);
    }

    /** The same calls with futures. */
    public interface AccountsLater {
        CompletableFuture<Long> deposit(String account, long cents);

        CompletableFuture<Void> withdraw(String account, long cents);
    }

    @Test
    void anotherInterfaceReturnsFutures() {
        AccountsLater later = ObjectClient.of(Accounts.class, AccountsLater.class, cluster);

        assertThat(later.deposit("ann", 7).join()).isEqualTo(7);
        assertThat(later.withdraw("ann", 5).join()).isNull();
        assertThatThrownBy(() -> later.withdraw("ann", 5).join())
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(OverdrawnException.class);
    }

    /** What the object itself returns may be a future, too. */
    public interface Echo {
        CompletableFuture<String> say(String text);
    }

    @Test
    void anObjectMayReturnCompletedFutures() {
        Echo twice = text -> CompletableFuture.completedFuture(text + text);

        assertThat(new TwoReplicas(() -> ObjectService.of(Echo.class, () -> twice))
                        .proxy(Echo.class)
                        .say("ha")
                        .join())
                .isEqualTo("haha");
    }

    /** An older version of the interface. */
    static final class Other {
        interface Accounts {
            long deposit(String account, String euros);
        }
    }

    @Test
    void aClientWithAnotherVersionIsRefused() {
        Other.Accounts other = cluster.proxy(Other.Accounts.class);

        assertThatThrownBy(() -> other.deposit("ann", "1"))
                .isInstanceOfSatisfying(
                        InvocationException.class, e -> assertThat(e.reason()).isEqualTo(Reason.REFUSED))
                .hasMessageContaining("parameter 2: it was String, and is long now");
    }

    /** Whatever clients send is answered, and changes nothing. */
    @Test
    void nonsenseIsRefused() {
        accounts.deposit("ann", 1);
        byte[] call = Signature.of(Accounts.class).stream()
                .filter(signature -> signature.toString().startsWith("Accounts.deposit"))
                .findFirst()
                .orElseThrow()
                .call(new Object[] {"ann", 1L});
        Random random = new Random(1);
        for (int i = 0; i < 300; i++) {
            byte[] changed = java.util.Arrays.copyOf(call, call.length + random.nextInt(3) - 1);
            changed[Long.BYTES + random.nextInt(changed.length - Long.BYTES)] ^= (byte) (1 << random.nextInt(8));
            try {
                cluster.invoke(changed).join();
            } catch (CompletionException e) {
                assertThat(((InvocationException) e.getCause()).reason()).isEqualTo(Reason.REFUSED);
            }
        }
    }

    // --- what cannot be replicated

    interface Plain {
        void run();
    }

    private static final class Unordered implements Plain {
        private final Map<String, Long> balances = new HashMap<>();
        private final Random random = new Random();
        private List<String> names = List.of();

        @Override
        public void run() {
            names = List.of(balances.toString() + random);
        }

        @Override
        public String toString() {
            return names.toString();
        }
    }

    @Test
    void eachFieldInTheWayIsNamed() {
        assertThatThrownBy(() -> ObjectService.of(Plain.class, Unordered::new))
                .isInstanceOf(UnfitException.class)
                .hasMessageContaining("Unordered.balances: a HashMap, whose order may differ")
                .hasMessageContaining("Unordered.random: Random differs from machine to machine")
                .hasMessageContaining("Unordered.names: make it final");
    }

    interface Vague {
        Object any(Object argument);

        void throwing() throws Exception;

        void array(int[] numbers);
    }

    @Test
    void eachMethodInTheWayIsNamed() {
        assertThatThrownBy(() -> ObjectClient.of(Vague.class, cluster))
                .isInstanceOf(UnfitException.class)
                .hasMessageContaining("Vague.any: Object may be anything")
                .hasMessageContaining("Vague.throwing: it throws Exception, which may be anything")
                .hasMessageContaining("Vague.array: int[] is an array: use a List");
    }

    // --- collections that keep more than their elements

    interface Agenda {
        void add(String task, int urgency);

        String next();
    }

    private static final class Urgent implements Agenda {
        private record Task(String name, int urgency) {}

        private final Queue<Task> tasks = new PriorityQueue<>(Comparator.comparingInt(Task::urgency));

        @Override
        public void add(String task, int urgency) {
            tasks.add(new Task(task, urgency));
        }

        @Override
        public String next() {
            Task next = tasks.poll();
            return next == null ? "nothing" : next.name;
        }
    }

    @Test
    void aRestoredQueueKeepsItsComparatorAndTheOrderOfEquals() {
        Agenda agenda = new TwoReplicas(() -> ObjectService.of(Agenda.class, Urgent::new)).proxy(Agenda.class);
        Random random = new Random(3);
        for (int i = 0; i < 200; i++) {
            agenda.add("task " + i, random.nextInt(4));
            if (random.nextBoolean()) {
                agenda.next();
            }
        }
        agenda.add("now", -1);
        assertThat(agenda.next()).isEqualTo("now");
    }

    // --- predictions

    interface Exchange {
        double euros(long dollars);
    }

    private record Rate(double dollars) {}

    private record Market(Agreed agreed) implements Exchange {
        @Override
        public double euros(long dollars) {
            return dollars / agreed.prediction(Rate.class).orElseThrow().dollars;
        }
    }

    @Test
    void predictionsReachTheObject() {
        TwoReplicas market = new TwoReplicas(() -> ObjectService.of(Exchange.class, Market::new)
                .predicting(Rate.class, () -> new Rate(1.25), rate -> rate.dollars < 2));

        assertThat(market.proxy(Exchange.class).euros(10)).isEqualTo(8);
    }
}
