package dev.quorate.benchmark.compare;

import dev.quorate.operator.cli.CliException;
import java.util.List;

/** One member's metrics, in Prometheus's text format. */
record Scrape(String text) {
    /** Adds up the series that begin with this name, which may include the first labels. */
    double sum(String prefix) {
        return text.lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum)
                .orElseThrow(() -> CliException.failure("a member does not export " + prefix.strip()));
    }

    static double highest(List<Scrape> members, String prefix) {
        return members.stream().mapToDouble(member -> member.sum(prefix)).max().orElseThrow();
    }
}
