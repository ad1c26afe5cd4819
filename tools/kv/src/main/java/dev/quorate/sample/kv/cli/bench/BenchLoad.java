package dev.quorate.sample.kv.cli.bench;

import java.util.OptionalInt;

/**
 * What clients do to a cluster while it is measured.
 *
 * @param underWay how many requests each client has in flight: always, or at most if there is a rate, and the
 *     others wait in the client
 * @param rate how many requests all clients together send in a second; empty if each result leads to the next request
 */
record BenchLoad(int clients, int underWay, OptionalInt rate) {
    /** What tells it from the other loads of a measurement. */
    String name() {
        return rate.isPresent() ? rate.getAsInt() + " requests/s" : count(clients);
    }

    /** What it has in common with them. */
    String manner() {
        if (rate.isPresent()) {
            return "open loop, " + count(clients);
        }
        return "closed loop" + (underWay == 1 ? "" : ", " + underWay + " requests in flight per client");
    }

    private static String count(int clients) {
        return clients + (clients == 1 ? " client" : " clients");
    }
}
