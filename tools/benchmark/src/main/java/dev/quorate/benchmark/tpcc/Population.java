package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.tpcc.Rows.Account;
import dev.quorate.benchmark.tpcc.Rows.Address;
import dev.quorate.benchmark.tpcc.Rows.Customer;
import dev.quorate.benchmark.tpcc.Rows.CustomerId;
import dev.quorate.benchmark.tpcc.Rows.District;
import dev.quorate.benchmark.tpcc.Rows.DistrictId;
import dev.quorate.benchmark.tpcc.Rows.FullOrder;
import dev.quorate.benchmark.tpcc.Rows.Item;
import dev.quorate.benchmark.tpcc.Rows.Line;
import dev.quorate.benchmark.tpcc.Rows.LineId;
import dev.quorate.benchmark.tpcc.Rows.Order;
import dev.quorate.benchmark.tpcc.Rows.OrderId;
import dev.quorate.benchmark.tpcc.Rows.Stock;
import dev.quorate.benchmark.tpcc.Rows.StockId;
import dev.quorate.benchmark.tpcc.Rows.Warehouse;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Loads the initial rows (clause 4.3.3), which are the same in every run. */
final class Population {
    private static final int ROWS_IN_A_CALL = 100;
    private static final BigDecimal FIRST_PAYMENT = new BigDecimal("10.00");

    private final OrderEntry database;
    private final Scale scale;
    private final Dice dice = new Dice(new Random(1));

    Population(OrderEntry database, Scale scale) {
        this.database = database;
        this.scale = scale;
    }

    void load(Consumer<String> progress) {
        progress.accept("loading the items");
        inCalls(
                scale.items(),
                id -> new Item(id, dice.text(14, 24), dice.decimal(100, 10_000, 2), data()),
                database::loadItems);
        for (int warehouse = 1; warehouse <= scale.warehouses(); warehouse++) {
            loadWarehouse(warehouse, progress);
        }
    }

    private void loadWarehouse(int id, Consumer<String> progress) {
        BigDecimal received = FIRST_PAYMENT.multiply(BigDecimal.valueOf(scale.customers()));
        List<District> districts = rows(
                1,
                OrderEntry.DISTRICTS,
                number -> new District(
                        new DistrictId(id, number),
                        dice.text(6, 10),
                        address(),
                        tax(),
                        received,
                        scale.customers() + 1));
        database.loadWarehouse(
                new Warehouse(
                        id,
                        dice.text(6, 10),
                        address(),
                        tax(),
                        received.multiply(BigDecimal.valueOf(districts.size()))),
                districts);
        progress.accept("loading warehouse " + id + ": stock");
        inCalls(scale.items(), item -> stock(new StockId(id, item)), database::loadStock);
        for (District district : districts) {
            progress.accept(
                    "loading warehouse " + id + ": district " + district.id().number());
            inCalls(
                    scale.customers(),
                    number -> customer(new CustomerId(district.id(), number)),
                    database::loadCustomers);
            List<Integer> buyers = new ArrayList<>(rows(1, scale.customers(), number -> number));
            Collections.shuffle(buyers, dice.random());
            inCalls(
                    scale.customers(),
                    number -> order(new OrderId(district.id(), number), buyers.get(number - 1)),
                    database::loadOrders);
        }
    }

    private Stock stock(StockId id) {
        return new Stock(
                id,
                dice.between(10, 100),
                rows(1, OrderEntry.DISTRICTS, district -> dice.text(24, 24)),
                0,
                0,
                0,
                data());
    }

    private Customer customer(CustomerId id) {
        String last =
                id.number() <= Dice.LAST_NAMES ? Dice.lastName(id.number() - 1) : dice.someLastName(Dice.LAST_NAMES);
        Account account = new Account(FIRST_PAYMENT.negate(), FIRST_PAYMENT, 1, 0);
        return new Customer(
                id,
                dice.text(8, 16),
                last,
                address(),
                Instant.EPOCH,
                dice.percent(10),
                dice.decimal(0, 5000, 4),
                account,
                dice.text(300, 500));
    }

    private FullOrder order(OrderId id, int customer) {
        List<Line> lines = rows(1, dice.between(5, 15), number -> line(new LineId(id, number)));
        Optional<Integer> carrier = Optional.of(dice.between(1, 10)).filter(any -> isDelivered(id));
        return new FullOrder(new Order(id, customer, Instant.EPOCH, carrier, lines.size(), true), lines);
    }

    private Line line(LineId id) {
        boolean isDelivered = isDelivered(id.order());
        return new Line(
                id,
                dice.between(1, scale.items()),
                id.order().district().warehouse(),
                Optional.of(Instant.EPOCH).filter(any -> isDelivered),
                5,
                isDelivered ? BigDecimal.valueOf(0, 2) : dice.decimal(1, 999_999, 2),
                dice.text(24, 24));
    }

    private boolean isDelivered(OrderId id) {
        return id.number() <= scale.customers() * 7 / 10;
    }

    private BigDecimal tax() {
        return dice.decimal(0, 2000, 4);
    }

    private Address address() {
        return new Address(dice.text(20, 40), dice.text(10, 20), dice.text(2, 2), dice.between(1000, 9999) + "11111");
    }

    private String data() {
        return dice.percent(10) ? dice.text(9, 21) + "ORIGINAL" + dice.text(9, 21) : dice.text(26, 50);
    }

    private static <T> void inCalls(int count, IntFunction<T> row, Consumer<List<T>> call) {
        for (int first = 1; first <= count; first += ROWS_IN_A_CALL) {
            call.accept(rows(first, Math.min(count, first + ROWS_IN_A_CALL - 1), row));
        }
    }

    private static <T> List<T> rows(int first, int last, IntFunction<T> row) {
        return IntStream.rangeClosed(first, last).mapToObj(row).toList();
    }
}
