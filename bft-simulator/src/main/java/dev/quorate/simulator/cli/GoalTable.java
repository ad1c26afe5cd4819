package dev.quorate.simulator.cli;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;

/** Measures the rows of a table on several threads, and prints each as soon as all before it are printed. */
final class GoalTable {
    record Line(String text, boolean isMet) {}

    private final PrintWriter out;
    private final PrintWriter err;
    private final int size;
    private final Map<Integer, Line> lines = new TreeMap<>();
    private int printed;

    GoalTable(CommandLine command, int size) {
        this.out = command.getOut();
        this.err = command.getErr();
        this.size = size;
    }

    /** Returns the exit code. */
    int print(String head, Jobs jobs, IntFunction<Line> measure) throws InterruptedException {
        long start = System.nanoTime();
        out.println(head);
        jobs.run(0, size - 1, index -> {
            add((int) index, measure.apply((int) index));
            return true;
        });
        long missed = lines.values().stream().filter(line -> !line.isMet()).count();
        out.printf(
                Locale.ROOT,
                "%n%d of %d rows missed their goals, in %.0f s%n",
                missed,
                size,
                (System.nanoTime() - start) / 1e9);
        return missed == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private synchronized void add(int index, Line line) {
        lines.put(index, line);
        err.printf("\r%30s\r", "");
        while (lines.containsKey(printed)) {
            out.println(lines.get(printed++).text());
        }
        if (lines.size() < size) {
            err.printf(Locale.ROOT, "%d of %d rows ", lines.size(), size);
        }
    }
}
