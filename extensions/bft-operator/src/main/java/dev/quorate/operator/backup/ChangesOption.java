package dev.quorate.operator.backup;

import dev.quorate.core.ChangedResults;
import dev.quorate.core.NumberRanges;
import dev.quorate.operator.cli.CliException;
import java.io.PrintWriter;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The consent that {@code restore} and {@code recover} need before they change a result. */
final class ChangesOption {
    @Option(
            names = "--accept-changes",
            paramLabel = "POSITIONS",
            converter = Numbers.class,
            description = "Accept other results at these positions than clients may have been told, as in 12-14,17.")
    private NumberRanges accepted = NumberRanges.NONE;

    /** Reads numbers and ranges. */
    static final class Numbers implements ITypeConverter<NumberRanges> {
        @Override
        public NumberRanges convert(String text) {
            try {
                return NumberRanges.parse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    NumberRanges accepted() {
        return accepted;
    }

    static void list(ChangedResults changes, PrintWriter out) {
        if (changes.calls().isEmpty()) {
            out.println("No result changes that these backups record.");
        } else {
            out.println("These results change, although clients may have been told them:");
            changes.lines().forEach(line -> out.println("  " + line));
        }
    }

    static CliException missing(ChangedResults changes) {
        return CliException.failure(
                "nothing has been changed. Use code that gives the same results, or consent with --accept-changes "
                        + changes.positions());
    }
}
