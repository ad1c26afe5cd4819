package dev.quorate.core.service;

import java.util.HexFormat;
import java.util.Objects;
import java.util.PrimitiveIterator;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Makes text safe to log that a client or a peer may have chosen, such as the message of a service's exception. With any logging
 * back end, the text can then neither forge a line nor steer a terminal.
 */
public final class LogText {
    private static final int MAX_CHARACTERS = 4_000;
    /** Causes and suppressed exceptions may form a cycle. */
    private static final int MAX_EXCEPTIONS = 32;

    private LogText() {}

    /** Whether a terminal shows this code point without acting upon it. */
    public static boolean isPlain(int c) {
        if (c >= ' ' && c <= '~') {
            return true;
        }
        int type = Character.getType(c);
        return type != Character.CONTROL
                && type != Character.FORMAT
                && type != Character.LINE_SEPARATOR
                && type != Character.PARAGRAPH_SEPARATOR
                && type != Character.UNASSIGNED;
    }

    /** Whether all code points of the text are plain. */
    public static boolean isPlain(String text) {
        int at = 0;
        while (at < text.length() && isPlain(text.codePointAt(at))) {
            at += Character.charCount(text.codePointAt(at));
        }
        return at == text.length();
    }

    /** The text as one line of bounded length, with Java's escapes for all that is not plain. The text may be null. */
    public static String of(String text) {
        if (text != null && text.length() < MAX_CHARACTERS && isPlain(text)) {
            return text;
        }
        StringBuilder line = new StringBuilder();
        PrimitiveIterator.OfInt codePoints = String.valueOf(text).codePoints().iterator();
        while (codePoints.hasNext() && line.length() < MAX_CHARACTERS) {
            int c = codePoints.nextInt();
            for (char unit : Character.toChars(c)) {
                line.append(
                        isPlain(c)
                                ? String.valueOf(unit)
                                : "\\u" + HexFormat.of().toHexDigits(unit));
            }
        }
        return codePoints.hasNext() ? line + "..." : line.toString();
    }

    /** The exception itself if all its messages are safe. Otherwise a copy with the same stack traces and escaped messages. */
    public static Throwable of(Throwable thrown) {
        Copier copier = new Copier();
        Throwable copy = copier.copy(thrown);
        return copier.hasChanged ? copy : thrown;
    }

    /** The type of an exception, and the innermost place outside the JDK from which it comes. */
    public static String origin(Throwable thrown) {
        return thrown.getClass().getName()
                + Stream.of(thrown.getStackTrace())
                        .filter(frame -> !frame.getClassName().matches("(java|jdk|sun)\\..*"))
                        .findFirst()
                        .map(frame -> " at " + frame)
                        .orElse("");
    }

    private static final class Copier {
        private int copies;
        private boolean hasChanged;

        /** Returns null for null, and for the exceptions beyond the limit. */
        Throwable copy(Throwable thrown) {
            if (thrown == null || ++copies > MAX_EXCEPTIONS) {
                hasChanged |= thrown != null;
                return null;
            }
            escaped(thrown::toString); // Some back ends print this in place of the message.
            Throwable copy = new Throwable(
                    thrown.getClass().getName() + ": " + escaped(thrown::getMessage), copy(thrown.getCause()));
            copy.setStackTrace(thrown.getStackTrace());
            Stream.of(thrown.getSuppressed())
                    .map(this::copy)
                    .filter(Objects::nonNull)
                    .forEach(copy::addSuppressed);
            return copy;
        }

        private String escaped(Supplier<String> message) {
            try {
                String text = String.valueOf(message.get());
                String safe = of(text);
                hasChanged |= !safe.equals(text);
                return safe;
            } catch (RuntimeException e) {
                hasChanged = true;
                return "(its message cannot be read)";
            }
        }
    }
}
