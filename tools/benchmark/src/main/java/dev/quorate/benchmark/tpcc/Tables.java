package dev.quorate.benchmark.tpcc;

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
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The tables of an idle database, each named by the type of its rows. {@link OrderId} stands for the open orders. */
interface Tables {
    <R extends Record> void forEach(Class<R> type, Consumer<R> action);

    /** Those of a {@link Wholesaler}, read page by page. */
    record Replicated(BftClient client) implements Tables {
        private static final int PAGE_ENTRIES = 10_000;
        private static final Map<Class<?>, Entries<?, ?>> BY_TYPE = Map.of(
                Warehouse.class, Entries.ofMap(OrderEntry.class, "warehouses", Integer.class, Warehouse.class),
                District.class, Entries.ofMap(OrderEntry.class, "districts", DistrictId.class, District.class),
                Customer.class, Entries.ofMap(OrderEntry.class, "customers", CustomerId.class, Customer.class),
                Payment.class, Entries.ofQueue(OrderEntry.class, "payments", Payment.class),
                Order.class, Entries.ofMap(OrderEntry.class, "orders", OrderId.class, Order.class),
                OrderId.class, Entries.ofSet(OrderEntry.class, "openOrders", OrderId.class),
                Line.class, Entries.ofMap(OrderEntry.class, "lines", LineId.class, Line.class));

        @Override
        public <R extends Record> void forEach(Class<R> type, Consumer<R> action) {
            for (Optional<Bytes> cursor = Optional.of(Bytes.EMPTY); cursor.isPresent(); ) {
                Entries.Page<?, ?> page = BY_TYPE.get(type)
                        .read(client, Span.all(), cursor.get(), PAGE_ENTRIES)
                        .join();
                for (Map.Entry<?, ?> entry : page.entries()) {
                    action.accept(type.cast(type == OrderId.class ? entry.getKey() : entry.getValue()));
                }
                cursor = page.next();
            }
        }
    }
}
