package dev.quorate.core.proof;

import java.util.Locale;
import java.util.regex.Pattern;

/** Finds the content between two markers in text that mail programs and editors may have wrapped, indented, quoted and repeated. */
public final class Blocks {
    private static final Pattern GAPS = Pattern.compile("[\\s>]+");

    private Blocks() {}

    /**
     * The words of the one block of a kind, with a blank between them. Equal blocks count as one.
     *
     * @param noun such as "card". The markers are BEGIN-QUORATE-CARD and END-QUORATE-CARD then
     * @throws IllegalArgumentException if there is none, or there are several
     */
    public static String only(String text, String noun) {
        String begin = marker("BEGIN", noun);
        String end = marker("END", noun);
        String found = null;
        String first = null;
        for (int from = text.indexOf(begin); from >= 0; ) {
            int to = text.indexOf(end, from);
            if (to < 0) {
                throw new IllegalArgumentException("the " + noun + " is cut off: the line " + end + " is missing");
            }
            String words = GAPS.matcher(text.substring(from + begin.length(), to))
                    .replaceAll(" ")
                    .strip();
            if (found == null) {
                found = words;
                first = words.replace(" ", "");
            } else if (!first.equals(words.replace(" ", ""))) {
                throw new IllegalArgumentException("this holds several " + noun + "s; save each in a file of its own");
            }
            from = text.indexOf(begin, to);
        }
        if (found == null) {
            throw new IllegalArgumentException("this is not a " + noun + ": the line " + begin + " is missing");
        }
        return found;
    }

    public static String marker(String which, String noun) {
        return which + "-QUORATE-" + noun.toUpperCase(Locale.ROOT).replace(' ', '-');
    }
}
