package dev.quorate.benchmark.tpcc;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The rows of the tables (clause 1.3), and their keys. */
final class Rows {
    private Rows() {}

    record DistrictId(int warehouse, int number) {}

    record CustomerId(DistrictId district, int number) {}

    record OrderId(DistrictId district, int number) {}

    record LineId(OrderId order, int number) {}

    record StockId(int warehouse, int item) {}

    record Address(String street, String city, String state, String zip) {}

    record Warehouse(int id, String name, Address address, BigDecimal tax, BigDecimal received) {
        Warehouse afterPayment(BigDecimal amount) {
            return new Warehouse(id, name, address, tax, received.add(amount));
        }
    }

    record District(DistrictId id, String name, Address address, BigDecimal tax, BigDecimal received, int nextOrder) {
        District afterPayment(BigDecimal amount) {
            return new District(id, name, address, tax, received.add(amount), nextOrder);
        }

        District afterOrder() {
            return new District(id, name, address, tax, received, nextOrder + 1);
        }
    }

    record Item(int id, String name, BigDecimal price, String data) {}

    /** @param info a text for each district */
    record Stock(StockId id, int quantity, List<String> info, int sold, int orders, int remoteOrders, String data) {
        /** Clause 2.4.2.2: stock that runs low is refilled at once. */
        Stock afterOrder(int wanted, boolean isRemote) {
            int left = quantity - wanted;
            return new Stock(
                    id,
                    left >= 10 ? left : left + 91,
                    info,
                    sold + wanted,
                    orders + 1,
                    remoteOrders + (isRemote ? 1 : 0),
                    data);
        }
    }

    record Account(BigDecimal balance, BigDecimal paid, int payments, int deliveries) {
        Account afterPayment(BigDecimal amount) {
            return new Account(balance.subtract(amount), paid.add(amount), payments + 1, deliveries);
        }

        Account afterDelivery(BigDecimal amount) {
            return new Account(balance.add(amount), paid, payments, deliveries + 1);
        }
    }

    record Customer(
            CustomerId id,
            String first,
            String last,
            Address address,
            Instant since,
            boolean hasBadCredit,
            BigDecimal discount,
            Account account,
            String data) {
        Customer with(Account next, String nextData) {
            return new Customer(id, first, last, address, since, hasBadCredit, discount, next, nextData);
        }
    }

    record Order(OrderId id, int customer, Instant entered, Optional<Integer> carrier, int lines, boolean isLocal) {
        CustomerId customerId() {
            return new CustomerId(id.district(), customer);
        }

        Order deliveredBy(int chosen) {
            return new Order(id, customer, entered, Optional.of(chosen), lines, isLocal);
        }
    }

    record Line(
            LineId id,
            int item,
            int supplier,
            Optional<Instant> delivered,
            int quantity,
            BigDecimal amount,
            String info) {
        Line deliveredAt(Instant time) {
            return new Line(id, item, supplier, Optional.of(time), quantity, amount, info);
        }
    }

    /** A row of the table HISTORY. */
    record Payment(CustomerId customer, DistrictId district, Instant at, BigDecimal amount, String data) {}

    record FullOrder(Order order, List<Line> lines) {
        BigDecimal amount() {
            return lines.stream().map(Line::amount).reduce(BigDecimal.ZERO, BigDecimal::add);
        }
    }
}
