package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limits;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.evolution.Dropped;
import dev.quorate.objects.evolution.KnownAs;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A service meets the state and the clients of an earlier version. */
class NewVersionsTest {
    static final class DeniedException extends Exception {
        private static final long serialVersionUID = 1;

        DeniedException(String message) {
            super(message);
        }
    }

    enum Kind {
        CASH,
        CARD
    }

    record Order(String to, int cents, Kind kind) {}

    interface Orders {
        long place(Order order);

        @ReadOnly
        Optional<Order> get(long id);

        @ReadOnly
        Optional<Order> latest();
    }

    static final class First implements Orders {
        private final StoredQueue<Order> orders = new StoredQueue<>();
        private final List<Order> recent = new ArrayList<>();
        private int placed;

        @Override
        public long place(Order order) {
            placed++;
            recent.add(order);
            return orders.add(order);
        }

        @Override
        public Optional<Order> get(long id) {
            return orders.get(id);
        }

        @Override
        public Optional<Order> latest() {
            return Optional.of(recent.get(placed - 1));
        }
    }

    @KnownAs("Order")
    record Payment(String note, @KnownAs("to") String payee, int cents, Kind kind) {
        Payment(String payee, int cents, Kind kind) {
            this("", payee, cents, kind);
        }
    }

    @KnownAs("Orders")
    interface Payments {
        @KnownAs("place")
        long pay(Payment payment) throws DeniedException;

        @ReadOnly
        Optional<Payment> get(long id);

        @ReadOnly
        Optional<Payment> latest();

        long audit();
    }

    @Dropped("placed")
    static final class Second implements Payments {
        @KnownAs("orders")
        private final StoredQueue<Payment> payments = new StoredQueue<>();

        private final Deque<Payment> recent = new ArrayDeque<>();
        private long audits;

        @Override
        public long pay(Payment payment) throws DeniedException {
            if (payment.cents() < 0) {
                throw new DeniedException("negative");
            }
            recent.add(payment);
            return payments.add(payment);
        }

        @Override
        public Optional<Payment> get(long id) {
            return payments.get(id);
        }

        @Override
        public Optional<Payment> latest() {
            return Optional.of(recent.getLast());
        }

        @Override
        public long audit() {
            return ++audits;
        }
    }

    private static final Order ORDER = new Order("ann", 5, Kind.CARD);

    private final ObjectService first = ObjectService.of(Orders.class, First::new);
    private final ObjectService second = ObjectService.of(Payments.class, Second::new);

    static void hand(ObjectService from, ObjectService to) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        from.snapshot(new SnapshotWriter(bytes));
        to.restore(new SnapshotReader(new ByteArrayInputStream(bytes.toByteArray())));
    }

    @Test
    void theNewVersionReadsWhatTheOldOneStored() throws Exception {
        ObjectClient.of(Orders.class, LocalClient.of(first)).place(ORDER);
        second.requireCompatibleWith(first.description());
        hand(first, second);

        Payments payments = ObjectClient.of(Payments.class, LocalClient.of(second));
        assertThat(payments.get(0)).contains(new Payment("", "ann", 5, Kind.CARD));
        assertThat(payments.latest()).isEqualTo(payments.get(0));
        assertThat(payments.pay(new Payment("rent", "bob", 1, Kind.CASH))).isEqualTo(1);
        assertThat(payments.audit()).isEqualTo(1);
    }

    @Test
    void earlierClientsKeepWorking() {
        Orders orders = ObjectClient.of(Orders.class, LocalClient.of(second));

        assertThatThrownBy(() -> orders.place(new Order("ann", -1, Kind.CASH)))
                .isInstanceOf(InvocationException.class)
                .hasMessageContaining("threw DeniedException");
        assertThat(orders.get(orders.place(ORDER))).contains(ORDER);
        assertThatThrownBy(() -> orders.place(ORDER)).hasMessageContaining("without its component note");
    }

    @Test
    void aLaterClientIsRefusedBeforeAnythingIsLost() {
        Payments payments = ObjectClient.of(Payments.class, LocalClient.of(first));

        assertThatThrownBy(() -> payments.pay(new Payment("rent", "bob", 1, Kind.CASH)))
                .hasMessageContaining("Order has no component note");
        assertThatThrownBy(payments::audit).hasMessageContaining("no such method");
    }

    @Test
    void aRefusalLeadsWithTheRemedyOnlyFromLevel6() {
        String start = "The replicas cannot serve this client's call: ";
        String mismatch =
                "parameter 1: Order has no component note any more: rename it with @KnownAs, or name it in @Dropped";

        assertThatThrownBy(() -> payTooEarlyAt(5))
                .hasMessageEndingWith(start + mismatch
                        + ". If the call uses something marked with @SinceVersion, raise the service version first");
        assertThatThrownBy(() -> payTooEarlyAt(6))
                .hasMessageEndingWith(start
                        + "if the client is newer, upgrade the replicas and raise the service version first. The mismatch: "
                        + mismatch);
    }

    private void payTooEarlyAt(int level) throws Exception {
        CallRules rules = new CallRules(level, Limits.defaults());
        ObjectClient.of(Payments.class, LocalClient.of(first, rules)).pay(new Payment("rent", "bob", 1, Kind.CASH));
    }

    @Test
    void callsOfTheFirstFormatAreAnsweredInIt() throws Exception {
        Signature place = Signature.of(Orders.class).get(2);

        assertThat(LocalClient.of(first)
                        .invoke(place.firstFormat(new Object[] {ORDER}))
                        .get())
                .containsExactly(0, 0);
    }

    /** Has changed much, and declared only the names of its types. */
    static final class Careless {
        @KnownAs("Kind")
        enum Cash {
            CASH
        }

        @KnownAs("Order")
        record Slip(String to, int cents, Cash kind) {}

        @KnownAs("Orders")
        interface Desk {
            long submit(Slip order);

            @ReadOnly
            String get(long id);
        }

        static final class Book implements Desk {
            private final StoredQueue<Slip> orders = new StoredQueue<>();
            private String placed = "";

            @Override
            public long submit(Slip order) {
                placed += "+";
                return orders.add(order);
            }

            @Override
            public String get(long id) {
                return placed;
            }
        }
    }

    @Test
    void aTestNamesEverythingThatIsIncompatible() {
        ObjectService careless = ObjectService.of(Careless.Desk.class, Careless.Book::new);

        assertThatThrownBy(() -> careless.requireCompatibleWith(first.description()))
                .isInstanceOf(UnfitException.class)
                .hasMessageContaining("Orders.place: the service has no such method")
                .hasMessageContaining("Orders.get: the result was Optional<Order(")
                .hasMessageContaining("Orders.placed: it was int, and is String now")
                .hasMessageContaining("Orders.recent: this version has no such plain field")
                .hasMessageContaining("Orders.orders: Slip.kind: Kind no longer has the constant CARD");
    }

    @Test
    void aDescriptionMayBeSavedInAnyEditor() {
        second.requireCompatibleWith("\ufeff" + first.description().replace("\n", " \r\n\r\n"));

        assertThatThrownBy(() -> second.requireCompatibleWith("")).hasMessageContaining("not a description");
    }
}
