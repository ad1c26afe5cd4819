package dev.quorate.benchmark.tpcc;

import static java.math.BigDecimal.ZERO;

import dev.quorate.benchmark.tpcc.Rows.Account;
import dev.quorate.benchmark.tpcc.Rows.Customer;
import dev.quorate.benchmark.tpcc.Rows.CustomerId;
import dev.quorate.benchmark.tpcc.Rows.District;
import dev.quorate.benchmark.tpcc.Rows.DistrictId;
import dev.quorate.benchmark.tpcc.Rows.Line;
import dev.quorate.benchmark.tpcc.Rows.LineId;
import dev.quorate.benchmark.tpcc.Rows.Order;
import dev.quorate.benchmark.tpcc.Rows.OrderId;
import dev.quorate.benchmark.tpcc.Rows.Payment;
import dev.quorate.benchmark.tpcc.Rows.Warehouse;
import dev.quorate.core.BftClient;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Entries;
import dev.quorate.objects.Span;
import dev.quorate.operator.cli.CliException;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** Reads the tables of an idle database page by page, and checks the conditions of clause 3.3.2. Number 11 holds only before a run. */
final class Consistency {
    private static final int PAGE_ENTRIES = 10_000;

    private final BftClient client;
    private final SortedSet<Integer> broken = new TreeSet<>();
    private final Map<OrderId, Order> orders = new HashMap<>();
    private final Map<DistrictId, IntSummaryStatistics> orderNumbers = new HashMap<>();
    private final Map<DistrictId, IntSummaryStatistics> openNumbers = new HashMap<>();
    private final Map<CustomerId, BigDecimal> delivered = new HashMap<>();

    /** By customer, by district and by warehouse. */
    private final Map<Object, BigDecimal> paid = new HashMap<>();

    private Consistency(BftClient client) {
        this.client = client;
    }

    /** Throws unless all conditions hold, and the database has exactly so many orders. */
    static void require(BftClient client, long expectedOrders) {
        Consistency check = new Consistency(client);
        check.checkOrders();
        check.checkLines();
        check.sumPayments();
        check.checkDistricts();
        check.checkCustomers();
        if (!check.broken.isEmpty()) {
            throw CliException.failure("the database breaks the consistency conditions " + check.broken);
        } else if (check.orders.size() != expectedOrders) {
            throw CliException.failure("the database has " + check.orders.size() + " orders, but " + expectedOrders
                    + " were acknowledged");
        }
    }

    private void checkOrders() {
        Set<OrderId> open = new HashSet<>();
        forEach(Entries.ofSet(OrderEntry.class, "openOrders", OrderId.class), (id, present) -> {
            open.add(id);
            numbersOf(openNumbers, id.district()).accept(id.number());
        });
        forEach(table("orders", OrderId.class, Order.class), (id, order) -> {
            orders.put(id, order);
            numbersOf(orderNumbers, id.district()).accept(id.number());
            expect(5, order.carrier().isEmpty() == open.remove(id));
        });
        expect(5, open.isEmpty());
        openNumbers
                .values()
                .forEach(numbers -> expect(3, numbers.getMax() - numbers.getMin() + 1 == numbers.getCount()));
    }

    private void checkLines() {
        Map<OrderId, Integer> counts = new HashMap<>();
        forEach(table("lines", LineId.class, Line.class), (id, line) -> {
            Order order = orders.get(id.order());
            expect(4, order != null);
            if (order != null) {
                counts.merge(order.id(), 1, Integer::sum);
                expect(7, line.delivered().isPresent() == order.carrier().isPresent());
                delivered.merge(
                        order.customerId(), line.delivered().isPresent() ? line.amount() : ZERO, BigDecimal::add);
            }
        });
        orders.forEach((id, order) -> expect(6, counts.getOrDefault(id, 0) == order.lines()));
    }

    private void sumPayments() {
        forEach(Entries.ofQueue(OrderEntry.class, "payments", Payment.class), (number, payment) -> {
            paid.merge(payment.customer(), payment.amount(), BigDecimal::add);
            paid.merge(payment.district(), payment.amount(), BigDecimal::add);
            paid.merge(payment.district().warehouse(), payment.amount(), BigDecimal::add);
        });
    }

    private void checkDistricts() {
        Map<Integer, BigDecimal> received = new HashMap<>();
        forEach(table("districts", DistrictId.class, District.class), (id, district) -> {
            int last = district.nextOrder() - 1;
            expect(2, numbersOf(orderNumbers, id).getMax() == last);
            expect(2, !openNumbers.containsKey(id) || openNumbers.get(id).getMax() == last);
            expectEqual(9, district.received(), paid.getOrDefault(id, ZERO));
            received.merge(id.warehouse(), district.received(), BigDecimal::add);
        });
        forEach(table("warehouses", Integer.class, Warehouse.class), (id, warehouse) -> {
            expectEqual(1, warehouse.received(), received.getOrDefault(id, ZERO));
            expectEqual(8, warehouse.received(), paid.getOrDefault(id, ZERO));
        });
    }

    private void checkCustomers() {
        forEach(table("customers", CustomerId.class, Customer.class), (id, customer) -> {
            Account account = customer.account();
            BigDecimal due = delivered.getOrDefault(id, ZERO);
            expectEqual(10, account.balance(), due.subtract(paid.getOrDefault(id, ZERO)));
            expectEqual(12, account.balance().add(account.paid()), due);
        });
    }

    private void expect(int condition, boolean holds) {
        if (!holds) {
            broken.add(condition);
        }
    }

    private void expectEqual(int condition, BigDecimal one, BigDecimal other) {
        expect(condition, one.compareTo(other) == 0);
    }

    private static IntSummaryStatistics numbersOf(Map<DistrictId, IntSummaryStatistics> all, DistrictId district) {
        return all.computeIfAbsent(district, first -> new IntSummaryStatistics());
    }

    private static <K, V> Entries<K, V> table(String field, Class<K> key, Class<V> value) {
        return Entries.ofMap(OrderEntry.class, field, key, value);
    }

    private <K, V> void forEach(Entries<K, V> table, BiConsumer<K, V> action) {
        for (Optional<Bytes> cursor = Optional.of(Bytes.EMPTY); cursor.isPresent(); ) {
            Entries.Page<K, V> page =
                    table.read(client, Span.all(), cursor.get(), PAGE_ENTRIES).join();
            page.entries().forEach(entry -> action.accept(entry.getKey(), entry.getValue()));
            cursor = page.next();
        }
    }
}
