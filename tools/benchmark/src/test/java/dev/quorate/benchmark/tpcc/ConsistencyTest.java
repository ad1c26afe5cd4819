package dev.quorate.benchmark.tpcc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.benchmark.tpcc.Rows.Account;
import dev.quorate.benchmark.tpcc.Rows.Customer;
import dev.quorate.benchmark.tpcc.Rows.CustomerId;
import dev.quorate.benchmark.tpcc.Rows.DistrictId;
import dev.quorate.benchmark.tpcc.Rows.FullOrder;
import dev.quorate.benchmark.tpcc.Rows.Order;
import dev.quorate.benchmark.tpcc.Rows.OrderId;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConsistencyTest {
    private static final DistrictId DISTRICT = new DistrictId(1, 1);

    private final Scale scale = Scale.of(2, 1);
    private final LocalClient client = LocalClient.of(Wholesaler.service(0));
    private final Tables tables = new Tables.Replicated(client);
    private final OrderEntry database = ObjectClient.of(OrderEntry.class, client);

    @Test
    void theMixKeepsTheConditionsAndDamageBreaksThem() {
        new Population(database, scale).load(progress -> {});
        Terminal terminal = new Terminal(database, scale, 1);
        for (int i = 0; i < 500; i++) {
            terminal.runNext();
        }
        long orders = scale.initialOrders() + terminal.placedOrders();
        Consistency.require("it", tables, orders);
        assertThatThrownBy(() -> Consistency.require("it", tables, orders + 1))
                .hasMessageEndingWith("were acknowledged");

        Customer customer = database.orderStatus(new OrderEntry.ById(new CustomerId(DISTRICT, 1)))
                .customer();
        database.loadCustomers(List.of(customer.with(new Account(BigDecimal.TEN, BigDecimal.ONE, 1, 0), "")));
        assertThatThrownBy(() -> Consistency.require("it", tables, orders)).hasMessageEndingWith("[8, 9, 10, 12]");

        Order stray = new Order(new OrderId(DISTRICT, 10_000), 2, Instant.EPOCH, Optional.empty(), 1, true);
        database.loadOrders(List.of(new FullOrder(stray, List.of())));
        assertThatThrownBy(() -> Consistency.require("it", tables, orders))
                .hasMessageEndingWith("[2, 3, 6, 8, 9, 10, 12]");
    }
}
