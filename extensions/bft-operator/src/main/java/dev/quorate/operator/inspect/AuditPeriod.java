package dev.quorate.operator.inspect;

import dev.quorate.operator.cli.CliException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code --from} and {@code --until}, in agreed time. */
final class AuditPeriod {
    @Option(
            names = "--from",
            paramLabel = "TIME",
            converter = Parser.class,
            description = "The start of the period: a date in UTC, or a time such as 2030-01-01T00:00:00+01:00.")
    private Instant from = Instant.MIN;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = Parser.class,
            description = "The end of the period, exclusive.")
    private Instant until = Instant.MAX;

    static final class Parser implements ITypeConverter<Instant> {
        @Override
        @SuppressWarnings("UnusedException") // Its message does not say what to write.
        public Instant convert(String text) {
            try {
                return OffsetDateTime.parse(text.contains("T") ? text : text + "T00:00Z")
                        .toInstant();
            } catch (DateTimeException e) {
                throw new TypeConversionException(
                        "write a date such as 2030-01-01, or a time such as 2030-01-01T09:00:00Z");
            }
        }
    }

    void requireNotEmpty() {
        if (!from.isBefore(until)) {
            throw CliException.mistake("--until is exclusive, and must be after --from");
        }
    }

    boolean hasStart() {
        return !from.equals(Instant.MIN);
    }

    boolean hasEnd() {
        return !until.equals(Instant.MAX);
    }

    /** Whether a time that was given is before this one. */
    boolean startsBefore(Instant time) {
        return (hasStart() ? from : until).isBefore(time);
    }

    boolean startsAfter(Instant time) {
        return time.isBefore(from);
    }

    boolean isOverAt(Instant time) {
        return !time.isBefore(until);
    }

    /** Whether a time that was given is still to come. */
    boolean reachesBeyond(Instant time) {
        return time.isBefore(hasEnd() ? until : from);
    }
}
