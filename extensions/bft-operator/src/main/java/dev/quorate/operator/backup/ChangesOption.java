package dev.quorate.operator.backup;

import dev.quorate.core.ChangedResults;
import dev.quorate.core.NumberRanges;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ParsedArgument;
import dev.quorate.operator.cli.Text;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import picocli.CommandLine.Option;

/** The consent that {@code restore} and {@code recover} need before they change a result. */
final class ChangesOption {
    @Option(
            names = "--accept-changes",
            paramLabel = "POSITIONS",
            converter = Numbers.class,
            description =
                    "Accept that results at these positions differ from what clients may have received, as in 12-14,17.")
    private NumberRanges accepted = NumberRanges.NONE;

    /** Reads numbers and ranges. */
    static final class Numbers implements ParsedArgument<NumberRanges> {
        @Override
        public NumberRanges parse(String text) {
            return NumberRanges.parse(text);
        }
    }

    NumberRanges accepted() {
        return accepted;
    }

    static void list(ChangedResults changes, PrintWriter out) {
        if (changes.calls().isEmpty()) {
            out.println("None of the results recorded in these backups change.");
        } else {
            out.println("These results or writes change, although clients may rely on them:");
            changes.lines().forEach(line -> out.println("  " + line));
            listSources(changes, out);
        }
    }

    static void listUnrecorded(NumberRanges positions, PrintWriter out) {
        if (!positions.isEmpty()) {
            out.println(
                    "No backup records the results at " + positions
                            + ", so a change there goes unnoticed. Clients may have received them if a store is missing or has lost power.");
        }
    }

    private static void listSources(ChangedResults changes, PrintWriter out) {
        Map<List<Path>, NumberRanges> positions = new LinkedHashMap<>();
        changes.sources()
                .forEach((at, files) -> positions.put(
                        files, positions.getOrDefault(files, NumberRanges.NONE).with(LongStream.of(at.value()))));
        positions.forEach((files, at) ->
                out.println("The earlier results at " + at + " are recorded " + (files.size() == 1 ? "only " : "")
                        + "in " + files.stream().map(Text::quote).collect(Collectors.joining(", ")) + "."));
        out.println("A faulty party can invent results in its own file. If you distrust a file, leave it out.");
    }

    static CliException missing(ChangedResults changes) {
        return CliException.failure(
                "nothing has been changed. Use code that gives the same results and writes, or consent with --accept-changes "
                        + changes.positions());
    }
}
