package dev.quorate.sample.kv.cli;

import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits text into commands at line breaks, and those into words at blanks, unless quotes protect them. A backslash escapes only
 * what would otherwise have a meaning, so that paths and regular expressions stay as they were typed.
 */
final class ShellWords {
    /** In characters. The longest command, a {@code cas} in hexadecimal, needs about half. */
    static final int MAX_COMMAND = 2 << 20;

    private static final int END = -1;

    private final Reader text;
    private int current;
    private long line = 1;
    private long firstLine;
    private int length;
    private int quote;

    ShellWords(Reader text) {
        this.text = text;
    }

    /** The line on which the last command began, even if it was refused. */
    long line() {
        return firstLine;
    }

    /** Whether the last command was refused only because the text ended within quotes. */
    boolean isUnfinished() {
        return current == END && quote != 0;
    }

    /**
     * Returns the next command's words, or none at the end of the text. Reads nothing beyond that command's line break.
     *
     * @throws CliException if the text cannot be parsed
     */
    List<String> next() throws IOException {
        List<String> words = new ArrayList<>();
        while (words.isEmpty() && current != END) {
            firstLine = line;
            length = 0;
            advance();
            while (!isAtLineEnd()) {
                if (isAtBlank()) {
                    advance();
                } else if (words.isEmpty() && current == '#') {
                    skipLine();
                } else {
                    words.add(word());
                }
            }
        }
        return words;
    }

    private String word() throws IOException {
        StringBuilder word = new StringBuilder();
        while (quote != 0 || !(isAtBlank() || isAtLineEnd())) {
            if (current == END) {
                throw CliException.mistake("the quote " + (char) quote + " is not closed");
            } else if (current == '\\' && quote != '\'') {
                advance();
                if (quote == 0 && isAtLineEnd()) {
                    throw CliException.mistake("a line must not end with a backslash: put the value in single quotes");
                } else if (current != '\\' && current != '"' && (quote != 0 || !(current == '\'' || isAtBlank()))) {
                    word.append('\\');
                    continue;
                }
                word.append((char) current);
            } else if (quote == 0 ? current == '"' || current == '\'' : current == quote) {
                quote = quote == 0 ? current : 0;
            } else {
                word.append((char) current);
            }
            advance();
        }
        return word.toString();
    }

    private void skipLine() throws IOException {
        while (!isAtLineEnd()) {
            advance();
        }
    }

    private boolean isAtBlank() {
        return current == ' ' || current == '\t';
    }

    private boolean isAtLineEnd() {
        return current == '\n' || current == '\r' || current == END;
    }

    private void advance() throws IOException {
        int previous = current;
        try {
            current = text.read();
        } catch (CharacterCodingException e) {
            // The decoder reads ahead.
            throw CliException.mistake(
                    "the script is not text in UTF-8, at this line or a later one: save it in that encoding", e);
        }
        if (current == '\r' || (current == '\n' && previous != '\r')) {
            line++;
        } else if (current == 0) {
            throw CliException.mistake(
                    "the script has a NUL byte, as binary files and UTF-16 do: save it as text in UTF-8");
        }
        if (++length > MAX_COMMAND) {
            throw CliException.mistake("the command is too long: more than " + MAX_COMMAND + " characters"
                    + (quote == 0 ? "" : ". Is the quote " + (char) quote + " closed?"));
        }
    }
}
