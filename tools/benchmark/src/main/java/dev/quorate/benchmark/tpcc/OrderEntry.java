package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.tpcc.Rows.Customer;
import dev.quorate.benchmark.tpcc.Rows.CustomerId;
import dev.quorate.benchmark.tpcc.Rows.District;
import dev.quorate.benchmark.tpcc.Rows.DistrictId;
import dev.quorate.benchmark.tpcc.Rows.FullOrder;
import dev.quorate.benchmark.tpcc.Rows.Item;
import dev.quorate.benchmark.tpcc.Rows.OrderId;
import dev.quorate.benchmark.tpcc.Rows.Stock;
import dev.quorate.benchmark.tpcc.Rows.Warehouse;
import dev.quorate.objects.ReadOnly;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/** The five transactions (clauses 2.4 to 2.8), and the calls that load the tables. */
interface OrderEntry {
    int DISTRICTS = 10;

    record Wanted(int item, int supplier, int quantity) {}

    /** A new order. {@code originals} counts its lines for brand goods. */
    record Placed(OrderId id, BigDecimal total, int originals) {}

    record Status(Customer customer, Optional<FullOrder> last) {}

    sealed interface Who {}

    record ById(CustomerId id) implements Who {}

    record ByName(DistrictId district, String last) implements Who {}

    /** Rolls a new order back. */
    final class UnknownItemException extends Exception {
        private static final long serialVersionUID = 1;

        public UnknownItemException(String message) {
            super(message);
        }
    }

    Placed newOrder(CustomerId customer, List<Wanted> wanted) throws UnknownItemException;

    Customer payment(DistrictId at, Who who, BigDecimal amount);

    @ReadOnly
    Status orderStatus(Who who);

    /** Delivers the oldest open order of each district. */
    List<OrderId> delivery(int warehouse, int carrier);

    /** Counts the recently sold items whose stock is low. */
    @ReadOnly
    long stockLevel(DistrictId district, int threshold);

    void loadWarehouse(Warehouse warehouse, List<District> districts);

    void loadItems(List<Item> items);

    void loadStock(List<Stock> stock);

    void loadCustomers(List<Customer> customers);

    void loadOrders(List<FullOrder> orders);
}
