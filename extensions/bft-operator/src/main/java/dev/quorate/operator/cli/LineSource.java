package dev.quorate.operator.cli;

import dev.quorate.crypto.files.TextFiles;
import dev.quorate.crypto.files.UserFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The lines of an untrusted text file, without the blank ones. */
public final class LineSource {
    /** An entry's size depends on the cluster's limits, so the heap is the bound. */
    private static final int MAX_LINE_CHARS = UserFiles.HEAP_SHARE_BYTES;

    private final Path path;
    private final Reader in;
    private final char[] buffer = new char[8 << 10];
    private int position;
    private int limit;
    private long lineNumber;

    public LineSource(Path path, InputStream stream) {
        this.path = path;
        this.in = TextFiles.reader(stream);
    }

    /** Opens a file that a user has named. */
    public static InputStream open(Path file) throws IOException {
        requireFile(file);
        return Pipes.open(file);
    }

    public static void requireFile(Path file) {
        if (Files.isDirectory(file) || (!Pipes.isStandard(file) && Files.notExists(file))) {
            throw CliException.mistake(Text.quote(file) + " is not a file; check the order of the arguments");
        }
    }

    /** Empty at the end. */
    public String next() throws IOException {
        String line = "";
        while (line.isEmpty() && limit >= 0) {
            line = readLine().strip();
        }
        return line;
    }

    /** That of the line that {@link #next} has returned last, from 1. */
    public long lineNumber() {
        return lineNumber;
    }

    private String readLine() throws IOException {
        lineNumber++;
        StringBuilder line = new StringBuilder();
        while (limit >= 0) {
            int start = position;
            while (position < limit && buffer[position] != '\n') {
                position++;
            }
            // StringBuilder copies a string in bulk, but an array character by character.
            if (line.append(new String(buffer, start, position - start)).length() > MAX_LINE_CHARS) {
                throw refused("it has more than " + MAX_LINE_CHARS
                        + " characters. If an entry can be that large, raise Java's -Xmx");
            } else if (position++ < limit) {
                break;
            }
            position = 0;
            try {
                limit = in.read(buffer);
            } catch (CharacterCodingException e) {
                throw refused("the text from here on is not in UTF-8. Copy the file again, without converting it");
            }
        }
        return line.toString();
    }

    public CliException refused(String why) {
        return CliException.mistake(Text.quote(path) + ", line " + lineNumber + ": " + why);
    }
}
