package dev.quorate.benchmark.tpcc;

import dev.quorate.operator.cli.CliException;
import picocli.CommandLine.Option;

/** The options that size the database. */
final class Scale {
    @Option(
            names = "--warehouses",
            paramLabel = "N",
            description = "Each has 100,000 items in stock, and 30,000 customers (default: ${DEFAULT-VALUE}).")
    private int warehouses = 1;

    @Option(
            names = "--percent",
            paramLabel = "N",
            description =
                    "Load only this share of the items and customers, for a quick try (default: ${DEFAULT-VALUE}).")
    private int percent = 100;

    static Scale of(int warehouses, int percent) {
        Scale scale = new Scale();
        scale.warehouses = warehouses;
        scale.percent = percent;
        return scale;
    }

    void check() {
        CliException.requireRange("--warehouses", warehouses, 1, 100);
        CliException.requireRange("--percent", percent, 1, 100);
    }

    int warehouses() {
        return warehouses;
    }

    int items() {
        return 1000 * percent;
    }

    /** In each district, which also begins with as many orders. */
    int customers() {
        return 30 * percent;
    }

    /** In all districts. */
    long initialOrders() {
        return (long) warehouses * OrderEntry.DISTRICTS * customers();
    }

    @Override
    public String toString() {
        return warehouses
                + (warehouses == 1 ? " warehouse" : " warehouses")
                + (percent < 100 ? " at " + percent + " %" : "");
    }
}
