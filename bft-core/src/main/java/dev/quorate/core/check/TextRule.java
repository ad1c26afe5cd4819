package dev.quorate.core.check;

import dev.quorate.core.check.Referent.Text;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The rule for a method of the JDK that is safe with some strings only.
 *
 * @param operand the index of that string
 */
record TextRule(Kind kind, int operand) {
    private static final Pattern CONVERSION = Pattern.compile("%[^a-zA-Z%]*([a-zA-Z%])");

    /** The conversions of a format that no locale changes. */
    private static final String UNLOCALISED = "%sbcoxX";

    enum Kind {
        FORMAT,
        FORMAT_WITH_LOCALE,
        ZONE,
        TIME_PATTERN
    }

    static Optional<TextRule> of(Call call) {
        Class<?> owner = call.owner();
        if (owner == String.class && call.name().startsWith("format")) {
            boolean hasLocale = call.operands().size() == 3;
            return Optional.of(hasLocale ? new TextRule(Kind.FORMAT_WITH_LOCALE, 1) : new TextRule(Kind.FORMAT, 0));
        } else if (owner == ZoneId.class && call.name().equals("of")) {
            return Optional.of(new TextRule(Kind.ZONE, 0));
        } else if ((owner == DateTimeFormatter.class || owner == DateTimeFormatterBuilder.class)
                && call.name().endsWith("Pattern")) {
            return Optional.of(new TextRule(Kind.TIME_PATTERN, call.hasReceiver() ? 1 : 0));
        }
        return Optional.empty();
    }

    Optional<Hazard> hazardOf(Text text) {
        String constant = text.constant();
        if (constant == null) {
            return switch (kind) {
                case FORMAT -> Optional.of(Hazard.DEFAULT_LOCALE);
                case FORMAT_WITH_LOCALE -> Optional.empty();
                case ZONE -> Optional.of(Hazard.ZONE_RULES);
                case TIME_PATTERN -> Optional.of(Hazard.LOCALE_DATA);
            };
        }
        try {
            return switch (kind) {
                case FORMAT, FORMAT_WITH_LOCALE -> ofFormat(constant);
                case ZONE -> Hazard.ofValue(ZoneId.of(constant));
                case TIME_PATTERN -> Hazard.ofValue(DateTimeFormatter.ofPattern(constant, Locale.ROOT));
            };
        } catch (DateTimeException | IllegalArgumentException e) {
            return hazardOf(Text.UNKNOWN); // Another JDK may accept it.
        }
    }

    private Optional<Hazard> ofFormat(String format) {
        for (MatchResult match : CONVERSION.matcher(format).results().toList()) {
            String conversion = match.group(1);
            if (conversion.equals("n")) {
                return Optional.of(Hazard.LINE_SEPARATOR);
            } else if (conversion.equalsIgnoreCase("t")) {
                return Optional.of(Hazard.LOCALE_DATA);
            } else if (kind == Kind.FORMAT && !UNLOCALISED.contains(conversion)) {
                return Optional.of(Hazard.DEFAULT_LOCALE);
            }
        }
        return Optional.empty();
    }
}
