package dev.quorate.benchmark.tpcc;

import static java.math.BigDecimal.ZERO;

import dev.quorate.benchmark.tpcc.Rows.Account;
import dev.quorate.benchmark.tpcc.Rows.Customer;
import dev.quorate.benchmark.tpcc.Rows.CustomerId;
import dev.quorate.benchmark.tpcc.Rows.District;
import dev.quorate.benchmark.tpcc.Rows.DistrictId;
import dev.quorate.benchmark.tpcc.Rows.Line;
import dev.quorate.benchmark.tpcc.Rows.Order;
import dev.quorate.benchmark.tpcc.Rows.OrderId;
import dev.quorate.benchmark.tpcc.Rows.Payment;
import dev.quorate.benchmark.tpcc.Rows.Warehouse;
import dev.quorate.operator.cli.CliException;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Checks the conditions of clause 3.3.2. Number 11 holds only before a run. */
final class Consistency {
    private final Tables tables;
    private final SortedSet<Integer> broken = new TreeSet<>();
    private final Map<OrderId, Order> orders = new HashMap<>();
    private final Map<DistrictId, IntSummaryStatistics> orderNumbers = new HashMap<>();
    private final Map<DistrictId, IntSummaryStatistics> openNumbers = new HashMap<>();
    private final Map<CustomerId, BigDecimal> delivered = new HashMap<>();

    /** By customer, by district and by warehouse. */
    private final Map<Object, BigDecimal> paid = new HashMap<>();

    private Consistency(Tables tables) {
        this.tables = tables;
    }

    /** Throws unless all conditions hold, and the database has exactly so many orders. */
    static void require(String name, Tables tables, long expectedOrders) {
        Consistency check = new Consistency(tables);
        check.checkOrders();
        check.checkLines();
        check.sumPayments();
        check.checkDistricts();
        check.checkCustomers();
        if (!check.broken.isEmpty()) {
            throw CliException.failure(name + " breaks the consistency conditions " + check.broken);
        } else if (check.orders.size() != expectedOrders) {
            throw CliException.failure(
                    name + " has " + check.orders.size() + " orders, but " + expectedOrders + " were acknowledged");
        }
    }

    private void checkOrders() {
        Set<OrderId> open = new HashSet<>();
        tables.forEach(OrderId.class, id -> {
            open.add(id);
            numbersOf(openNumbers, id.district()).accept(id.number());
        });
        tables.forEach(Order.class, order -> {
            OrderId id = order.id();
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
        tables.forEach(Line.class, line -> {
            Order order = orders.get(line.id().order());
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
        tables.forEach(Payment.class, payment -> {
            paid.merge(payment.customer(), payment.amount(), BigDecimal::add);
            paid.merge(payment.district(), payment.amount(), BigDecimal::add);
            paid.merge(payment.district().warehouse(), payment.amount(), BigDecimal::add);
        });
    }

    private void checkDistricts() {
        Map<Integer, BigDecimal> received = new HashMap<>();
        tables.forEach(District.class, district -> {
            DistrictId id = district.id();
            int last = district.nextOrder() - 1;
            expect(2, numbersOf(orderNumbers, id).getMax() == last);
            expect(2, !openNumbers.containsKey(id) || openNumbers.get(id).getMax() == last);
            expectEqual(9, district.received(), paid.getOrDefault(id, ZERO));
            received.merge(id.warehouse(), district.received(), BigDecimal::add);
        });
        tables.forEach(Warehouse.class, warehouse -> {
            int id = warehouse.id();
            expectEqual(1, warehouse.received(), received.getOrDefault(id, ZERO));
            expectEqual(8, warehouse.received(), paid.getOrDefault(id, ZERO));
        });
    }

    private void checkCustomers() {
        tables.forEach(Customer.class, customer -> {
            CustomerId id = customer.id();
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
}
