package dev.quorate.benchmark.breadth;

import static dev.quorate.benchmark.breadth.Operations.Route.GATEWAY;
import static dev.quorate.benchmark.breadth.Operations.Route.JAVA;

import dev.quorate.benchmark.breadth.Rounds.Operation;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs the parts on two systems whose tables are empty at first. */
final class Survey {
    private static final int MAX_SPARE_ROWS = 10_000;

    private final Rounds rounds;
    private final int rows;
    private final Operations operations;
    private final Consumer<Result> results;

    Survey(Rounds rounds, int rows, Consumer<Result> results) {
        this.rounds = rounds;
        this.rows = rows;
        this.operations = new Operations(rows);
        this.results = results;
    }

    void run(Set<Part> parts) throws IOException, InterruptedException {
        if (parts.contains(Part.LOAD)) {
            warmUpWrites(Part.LOAD);
            results.accept(rounds.ofAll("load " + Operations.number(rows) + " rows", rows, Operations::load));
        } else {
            for (Side side : rounds.sides()) {
                rounds.progress().say("loading " + side.servers().name());
                side.load(Row.between(0, rows));
            }
        }
        requireRowsFrom(0);
        rounds.tidy();
        for (Part part : Part.values()) {
            if (parts.contains(part)) {
                measure(part);
            }
        }
    }

    private void measure(Part part) throws IOException, InterruptedException {
        List<Operation> repeated = switch (part) {
            case LOAD, DELETE -> List.of();
            case SCANS -> List.of(operations.scan(JAVA, 100), operations.scan(JAVA, 1000));
            case INDEX -> List.of(operations.lookup(JAVA, 100), operations.lookup(JAVA, 1000));
            case PAGING -> List.of(operations.paging());
            case GATEWAY_READS -> List.of(operations.scan(GATEWAY, 1000), operations.lookup(GATEWAY, 1000));
            case VALUES ->
                Stream.of(100, 1000)
                        .map(operations::values)
                        .flatMap(List::stream)
                        .toList();
            case GATEWAY_JSON ->
                Stream.of(90, 900)
                        .map(operations::documents)
                        .flatMap(List::stream)
                        .toList();
        };
        if (part == Part.DELETE) {
            deleteATenth();
        } else if (!repeated.isEmpty()) {
            rounds.warmUp(part, repeated.stream().map(Operation::step).toList());
        }
        for (Operation operation : repeated) {
            results.accept(rounds.ofEach(operation));
        }
    }

    private void deleteATenth() throws IOException, InterruptedException {
        int tenth = rows / 10;
        warmUpWrites(Part.DELETE);
        results.accept(rounds.ofAll("delete " + Operations.number(tenth) + " rows", tenth, Operations::delete));
        requireRowsFrom(tenth);
    }

    /** Loads and deletes rows beyond the table's, which leaves it as it was. */
    private void warmUpWrites(Part part) throws IOException, InterruptedException {
        long end = (long) rows + Math.min(rows, MAX_SPARE_ROWS);
        rounds.warmUp(
                part,
                List.of(
                        (side, watch) -> Operations.load(side, rows, end, watch),
                        (side, watch) -> Operations.delete(side, rows, end, watch)));
    }

    private void requireRowsFrom(long first) throws IOException, InterruptedException {
        for (Side side : rounds.sides()) {
            operations.requireRowsFrom(side, first);
        }
    }
}
