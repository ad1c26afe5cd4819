package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.tpcc.OrderEntry.ById;
import dev.quorate.benchmark.tpcc.OrderEntry.ByName;
import dev.quorate.benchmark.tpcc.OrderEntry.UnknownItemException;
import dev.quorate.benchmark.tpcc.OrderEntry.Wanted;
import dev.quorate.benchmark.tpcc.OrderEntry.Who;
import dev.quorate.benchmark.tpcc.Rows.CustomerId;
import dev.quorate.benchmark.tpcc.Rows.DistrictId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** Makes transactions in the standard mix (clause 5.2.3), one at a time, at any warehouse. */
final class Terminal {
    enum Transaction {
        NEW_ORDER,
        PAYMENT,
        ORDER_STATUS,
        DELIVERY,
        STOCK_LEVEL;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    private final OrderEntry database;
    private final Scale scale;
    private final Dice dice;
    private long placedOrders;

    Terminal(OrderEntry database, Scale scale, long seed) {
        this.database = database;
        this.scale = scale;
        this.dice = new Dice(new Random(seed));
    }

    /** The new orders that were acknowledged. */
    long placedOrders() {
        return placedOrders;
    }

    Transaction runNext() {
        DistrictId district = anyDistrictOf(dice.between(1, scale.warehouses()));
        int roll = dice.between(1, 100);
        if (roll <= 45) {
            placeOrder(district);
            return Transaction.NEW_ORDER;
        } else if (roll <= 88) {
            DistrictId home = dice.percent(15) ? anyDistrictOf(otherThan(district.warehouse())) : district;
            database.payment(district, anyCustomerOf(home), dice.decimal(100, 500_000, 2));
            return Transaction.PAYMENT;
        } else if (roll <= 92) {
            database.orderStatus(anyCustomerOf(district));
            return Transaction.ORDER_STATUS;
        } else if (roll <= 96) {
            database.delivery(district.warehouse(), dice.between(1, 10));
            return Transaction.DELIVERY;
        }
        database.stockLevel(district, dice.between(10, 20));
        return Transaction.STOCK_LEVEL;
    }

    /** Clause 2.4.1: one order in a hundred ends with an unknown item, and has to be rolled back. */
    private void placeOrder(DistrictId district) {
        boolean isMistyped = dice.percent(1);
        List<Wanted> wanted = new ArrayList<>();
        for (int left = dice.between(5, 15); left > 0; left--) {
            int item = isMistyped && left == 1 ? 0 : dice.skewed(8191, 1, scale.items());
            int supplier = dice.percent(1) ? otherThan(district.warehouse()) : district.warehouse();
            wanted.add(new Wanted(item, supplier, dice.between(1, 10)));
        }
        try {
            database.newOrder(anyIdIn(district), wanted);
            placedOrders++;
        } catch (UnknownItemException e) {
            if (!isMistyped) {
                throw new IllegalStateException("a valid order was rolled back", e);
            }
        }
    }

    private DistrictId anyDistrictOf(int warehouse) {
        return new DistrictId(warehouse, dice.between(1, OrderEntry.DISTRICTS));
    }

    /** The same warehouse if it is the only one. */
    private int otherThan(int warehouse) {
        return (warehouse + dice.between(0, Math.max(0, scale.warehouses() - 2))) % scale.warehouses() + 1;
    }

    private Who anyCustomerOf(DistrictId district) {
        return dice.percent(60)
                ? new ByName(district, dice.someLastName(scale.customers()))
                : new ById(anyIdIn(district));
    }

    private CustomerId anyIdIn(DistrictId district) {
        return new CustomerId(district, dice.skewed(1023, 1, scale.customers()));
    }
}
