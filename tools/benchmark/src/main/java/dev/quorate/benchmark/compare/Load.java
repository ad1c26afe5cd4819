package dev.quorate.benchmark.compare;

import dev.quorate.operator.cli.CliException;
import dev.quorate.sample.kv.load.LoadLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** So many connections, each with so many calls in flight. */
record Load(int connections, int underWay) {
    static final List<Load> ALL = List.of(new Load(1, 1), new Load(1, 64), new Load(Contender.CONNECTIONS, 1));

    /** Each has more calls in flight than a primary orders ahead for a client that has neighbours. */
    static final Load NEIGHBOURS = new Load(2, 64);

    static Load named(String name) {
        return Stream.concat(ALL.stream(), Stream.of(NEIGHBOURS))
                .filter(load -> load.toString().equals(name))
                .findAny()
                .orElseThrow(() -> CliException.mistake(
                        "there is no load '" + name + "': choose from " + ALL + " or " + NEIGHBOURS));
    }

    int callers() {
        return connections * underWay;
    }

    /** All its callers, given what one does on a connection. */
    List<LoadLoop.Caller> callers(IntFunction<CompletableFuture<?>> call) {
        return IntStream.range(0, callers())
                .<LoadLoop.Caller>mapToObj(caller -> () -> call.apply(caller % connections))
                .toList();
    }

    @Override
    public String toString() {
        return connections + "x" + underWay;
    }
}
