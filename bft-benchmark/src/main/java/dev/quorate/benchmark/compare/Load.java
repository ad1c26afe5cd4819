package dev.quorate.benchmark.compare;

import java.util.List;

/** So many connections, each with so many writes in flight. */
record Load(int connections, int underWay) {
    static final List<Load> ALL = List.of(new Load(1, 1), new Load(1, 64), new Load(Contender.CONNECTIONS, 1));

    @Override
    public String toString() {
        return connections + "x" + underWay;
    }
}
