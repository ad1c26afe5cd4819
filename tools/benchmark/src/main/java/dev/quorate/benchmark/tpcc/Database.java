package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.compare.Servers;

/** The application on one system. */
interface Database {
    Servers servers();

    /** Gives each write a new idempotency key. Thread-safe. */
    OrderEntry calls();

    Tables tables();
}
