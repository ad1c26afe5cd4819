package dev.quorate.sample.kv.cli;

import dev.quorate.operator.cli.CliException;
import java.util.ArrayList;
import java.util.List;

/** Splits a line into words as a POSIX shell does: at blanks, unless quotes or a backslash protect them. */
final class ShellWords {
    private ShellWords() {}

    /** Splits pasted text into commands, at line breaks that no quote or backslash protects. */
    static List<String> lines(String text) {
        List<String> lines = new ArrayList<>();
        int start = 0;
        char quote = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == quote) {
                quote = 0;
            } else if (quote == 0 && (c == '"' || c == '\'')) {
                quote = c;
            } else if (c == '\\' && quote != '\'') {
                i++;
            } else if (quote == 0 && (c == '\n' || c == '\r')) {
                lines.add(text.substring(start, i));
                start = i + 1;
            }
        }
        lines.add(text.substring(start));
        return lines;
    }

    static List<String> split(String line) {
        List<String> words = new ArrayList<>();
        StringBuilder word = null; // Empty quotes are a word, too.
        char quote = 0;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (quote == 0 && Character.isWhitespace(c)) {
                if (word != null) {
                    words.add(word.toString());
                    word = null;
                }
                continue;
            }
            word = word == null ? new StringBuilder() : word;
            if (c == quote) {
                quote = 0;
            } else if (quote == 0 && (c == '"' || c == '\'')) {
                quote = c;
            } else if (c == '\\' && quote != '\'' && i + 1 < line.length()) {
                word.append(line.charAt(++i));
            } else {
                word.append(c);
            }
        }
        if (quote != 0) {
            throw CliException.mistake("the quote " + quote + " is not closed");
        }
        if (word != null) {
            words.add(word.toString());
        }
        return words;
    }
}
