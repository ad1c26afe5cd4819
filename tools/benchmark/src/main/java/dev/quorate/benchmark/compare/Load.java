package dev.quorate.benchmark.compare;

import dev.quorate.operator.cli.CliException;
import java.util.List;

/** So many connections, each with so many calls in flight. */
record Load(int connections, int underWay) {
    static final List<Load> ALL = List.of(new Load(1, 1), new Load(1, 64), new Load(Contender.CONNECTIONS, 1));

    static Load named(String name) {
        return ALL.stream()
                .filter(load -> load.toString().equals(name))
                .findAny()
                .orElseThrow(() -> CliException.mistake("there is no load '" + name + "': choose from " + ALL));
    }

    int callers() {
        return connections * underWay;
    }

    @Override
    public String toString() {
        return connections + "x" + underWay;
    }
}
