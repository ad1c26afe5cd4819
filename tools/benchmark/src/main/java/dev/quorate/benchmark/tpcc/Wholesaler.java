package dev.quorate.benchmark.tpcc;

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
import dev.quorate.benchmark.tpcc.Rows.Payment;
import dev.quorate.benchmark.tpcc.Rows.Stock;
import dev.quorate.benchmark.tpcc.Rows.StockId;
import dev.quorate.benchmark.tpcc.Rows.Warehouse;
import dev.quorate.objects.Agreed;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.Prefix;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredQueue;
import dev.quorate.objects.StoredSet;
import dev.quorate.objects.WatchRule;
import dev.quorate.objects.journal.JournalRules;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The service. The tables that {@link Consistency} checks are open to page reads. */
final class Wholesaler implements OrderEntry {
    private static final String ORIGINAL = "ORIGINAL";
    private static final int MAX_CUSTOMER_DATA = 500;
    private static final int RECENT_ORDERS = 20;

    record Name(DistrictId district, String last, String first) {}

    private final Agreed agreed;
    private final StoredMap<Integer, Warehouse> warehouses = new StoredMap<>(WatchRule.anyone());
    private final StoredMap<DistrictId, District> districts = new StoredMap<>(WatchRule.anyone());
    private final StoredMap<CustomerId, Customer> customers = new StoredMap<>(WatchRule.anyone());
    private final StoredQueue<Payment> payments = new StoredQueue<>(WatchRule.anyone());
    private final StoredMap<OrderId, Order> orders = new StoredMap<>(WatchRule.anyone());
    private final StoredSet<OrderId> openOrders = new StoredSet<>(WatchRule.anyone());
    private final StoredMap<LineId, Line> lines = new StoredMap<>(WatchRule.anyone());
    private final StoredMap<Integer, Item> items = new StoredMap<>();
    private final StoredMap<StockId, Stock> stocks = new StoredMap<>();
    private final StoredIndex<Name, CustomerId, Customer> customersByName =
            customers.indexBy(customer -> new Name(customer.id().district(), customer.last(), customer.first()));
    private final StoredIndex<CustomerId, OrderId, Order> ordersByCustomer = orders.indexBy(Order::customerId);

    Wholesaler(Agreed agreed) {
        this.agreed = agreed;
    }

    /** With a journal from that service version on, whose quota no run reaches. */
    static ObjectService service(int journalSince) {
        return ObjectService.of(OrderEntry.class, Wholesaler::new)
                .withJournal(JournalRules.since(journalSince)
                        .keptFor(Duration.ofDays(30))
                        .bytesPerClient(1L << 40));
    }

    @Override
    public Placed newOrder(CustomerId customer, List<Wanted> wanted) throws UnknownItemException {
        District district = districts.get(customer.district()).orElseThrow();
        Warehouse home = warehouses.get(district.id().warehouse()).orElseThrow();
        OrderId id = new OrderId(district.id(), district.nextOrder());
        districts.put(district.id(), district.afterOrder());

        List<Line> ordered = new ArrayList<>();
        int originals = 0;
        for (Wanted one : wanted) {
            Item item = items.get(one.item()).orElseThrow(() -> new UnknownItemException("no item " + one.item()));
            Stock stock = stocks.get(new StockId(one.supplier(), item.id())).orElseThrow();
            stocks.put(stock.id(), stock.afterOrder(one.quantity(), one.supplier() != home.id()));
            originals += item.data().contains(ORIGINAL) && stock.data().contains(ORIGINAL) ? 1 : 0;
            BigDecimal amount = item.price().multiply(BigDecimal.valueOf(one.quantity()));
            String info = stock.info().get(district.id().number() - 1);
            ordered.add(new Line(
                    new LineId(id, ordered.size() + 1),
                    item.id(),
                    one.supplier(),
                    Optional.empty(),
                    one.quantity(),
                    amount,
                    info));
        }
        boolean isLocal = wanted.stream().allMatch(one -> one.supplier() == home.id());
        FullOrder order = new FullOrder(
                new Order(id, customer.number(), agreed.time(), Optional.empty(), ordered.size(), isLocal), ordered);
        insert(order);

        BigDecimal total = order.amount()
                .multiply(BigDecimal.ONE.subtract(
                        customers.get(customer).orElseThrow().discount()))
                .multiply(BigDecimal.ONE.add(home.tax()).add(district.tax()));
        return new Placed(id, total.setScale(2, RoundingMode.HALF_EVEN), originals);
    }

    @Override
    public Customer payment(DistrictId at, Who who, BigDecimal amount) {
        Warehouse warehouse = warehouses.get(at.warehouse()).orElseThrow();
        District district = districts.get(at).orElseThrow();
        warehouses.put(warehouse.id(), warehouse.afterPayment(amount));
        districts.put(at, district.afterPayment(amount));

        Customer before = find(who);
        String data = before.hasBadCredit()
                ? at.number() + " " + at.warehouse() + " " + amount + "|" + before.data()
                : before.data();
        Customer after = before.with(
                before.account().afterPayment(amount), data.substring(0, Math.min(MAX_CUSTOMER_DATA, data.length())));
        customers.put(after.id(), after);
        payments.add(new Payment(after.id(), at, agreed.time(), amount, warehouse.name() + "    " + district.name()));
        return after;
    }

    @Override
    public Status orderStatus(Who who) {
        Customer customer = find(who);
        return new Status(
                customer,
                ordersByCustomer
                        .equalTo(customer.id())
                        .descending()
                        .values()
                        .findFirst()
                        .map(this::withLines));
    }

    @Override
    public List<OrderId> delivery(int warehouse, int carrier) {
        List<OrderId> delivered = new ArrayList<>();
        for (int district = 1; district <= DISTRICTS; district++) {
            openOrders
                    .elements(Prefix.of(OrderId.class, new DistrictId(warehouse, district)), Span.all())
                    .findFirst()
                    .ifPresent(delivered::add);
        }
        delivered.forEach(id -> deliver(withLines(orders.get(id).orElseThrow()), carrier));
        return delivered;
    }

    private void deliver(FullOrder full, int carrier) {
        Order order = full.order();
        openOrders.remove(order.id());
        orders.put(order.id(), order.deliveredBy(carrier));
        full.lines().forEach(line -> lines.put(line.id(), line.deliveredAt(agreed.time())));
        Customer customer = customers.get(order.customerId()).orElseThrow();
        customers.put(customer.id(), customer.with(customer.account().afterDelivery(full.amount()), customer.data()));
    }

    @Override
    public long stockLevel(DistrictId district, int threshold) {
        int next = districts.get(district).orElseThrow().nextOrder();
        LineId first = new LineId(new OrderId(district, next - RECENT_ORDERS), 0);
        return lines.values(Span.between(first, new LineId(new OrderId(district, next), 0)))
                .map(Line::item)
                .distinct()
                .map(item -> stocks.get(new StockId(district.warehouse(), item)).orElseThrow())
                .filter(stock -> stock.quantity() < threshold)
                .count();
    }

    /** Clause 2.5.2.2: of several customers with one last name, the middle one by first name. */
    private Customer find(Who who) {
        if (who instanceof ByName by) {
            List<Customer> named = customersByName
                    .select(Prefix.of(Name.class, by.district(), by.last()))
                    .values()
                    .toList();
            return named.get((named.size() - 1) / 2);
        }
        return customers.get(((ById) who).id()).orElseThrow();
    }

    private FullOrder withLines(Order order) {
        return new FullOrder(
                order,
                lines.entries(Prefix.of(LineId.class, order.id()), Span.all())
                        .map(Map.Entry::getValue)
                        .toList());
    }

    private void insert(FullOrder full) {
        Order order = full.order();
        orders.put(order.id(), order);
        full.lines().forEach(line -> lines.put(line.id(), line));
        if (order.carrier().isEmpty()) {
            openOrders.add(order.id());
        }
    }

    // --- loading

    @Override
    public void loadWarehouse(Warehouse warehouse, List<District> its) {
        warehouses.put(warehouse.id(), warehouse);
        its.forEach(district -> districts.put(district.id(), district));
    }

    @Override
    public void loadItems(List<Item> some) {
        some.forEach(item -> items.put(item.id(), item));
    }

    @Override
    public void loadStock(List<Stock> some) {
        some.forEach(stock -> stocks.put(stock.id(), stock));
    }

    @Override
    public void loadCustomers(List<Customer> some) {
        for (Customer customer : some) {
            CustomerId id = customer.id();
            customers.put(id, customer);
            payments.add(new Payment(
                    id, id.district(), agreed.time(), customer.account().paid(), "initial"));
        }
    }

    @Override
    public void loadOrders(List<FullOrder> some) {
        some.forEach(this::insert);
    }
}
