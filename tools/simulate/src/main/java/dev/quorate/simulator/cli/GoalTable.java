package dev.quorate.simulator.cli;

import dev.quorate.simulator.steady.Figure;
import dev.quorate.simulator.steady.Row;
import dev.quorate.simulator.steady.Table;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;

/** Measures the rows of a table on several threads, and prints each as soon as all before it are printed. */
final class GoalTable {
    record Column(String label, Function<Row, String> cell) {
        static Column of(Figure figure) {
            return new Column(figure.label(), row -> row.cell(figure));
        }
    }

    private final String commandName;
    private final PrintWriter out;
    private final PrintWriter err;
    private final List<Column> columns = new ArrayList<>();
    private final Map<Integer, Row> rows = new TreeMap<>();
    private int printed;

    /** The columns stand between the case's name and protocol, and its goal. */
    GoalTable(CommandLine command, List<Column> figures) {
        this.commandName = command.getCommandName();
        this.out = command.getOut();
        this.err = command.getErr();
        columns.add(new Column("case", Row::name));
        columns.add(new Column("protocol", row -> row.setting().protocol().configName()));
        columns.addAll(figures);
        columns.add(new Column("goal", Row::goals));
    }

    /** Prints the rows that a pattern has selected, or only their names. Returns the exit code. */
    int print(Table table, Pattern pattern, boolean onlyNames, Jobs jobs) throws InterruptedException {
        if (onlyNames) {
            table.names().forEach(out::println);
            return ExitCode.OK;
        } else if (table.size() == 0) {
            throw new IllegalArgumentException(
                    "no case of these protocols matches " + pattern + ": see simulate " + commandName + " --list");
        }
        return print(table.size(), jobs, table::measure);
    }

    /** Returns the exit code. */
    int print(int size, Jobs jobs, IntFunction<Row> measure) throws InterruptedException {
        long start = System.nanoTime();
        out.println(line(Column::label));
        out.println("|---".repeat(columns.size()) + "|");
        jobs.run(0, size - 1, index -> {
            add((int) index, measure.apply((int) index), size);
            return true;
        });
        long missed = rows.values().stream().filter(row -> !row.isMet()).count();
        out.printf(
                Locale.ROOT,
                "%n%d of %d rows missed their goals, in %.0f s%n",
                missed,
                size,
                (System.nanoTime() - start) / 1e9);
        return missed == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    String line(Row row) {
        return line(column -> column.cell().apply(row));
    }

    private String line(Function<Column, String> cell) {
        return columns.stream().map(cell).collect(Collectors.joining(" | ", "| ", " |"));
    }

    private synchronized void add(int index, Row row, int size) {
        rows.put(index, row);
        err.printf("\r%30s\r", "");
        while (rows.containsKey(printed)) {
            out.println(line(rows.get(printed++)));
        }
        if (rows.size() < size) {
            err.printf(Locale.ROOT, "%d of %d rows ", rows.size(), size);
        }
    }
}
