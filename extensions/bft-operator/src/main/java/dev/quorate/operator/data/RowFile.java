package dev.quorate.operator.data;

import dev.quorate.crypto.Digest;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.LineSource;
import dev.quorate.operator.cli.Pipes;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.json.Json;
import dev.quorate.operator.json.Mapping;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.LongConsumer;
import tools.jackson.databind.JsonNode;

/** A file of JSON Lines as the rows of a load. A row's number is that of its line, so an empty line gives null. */
final class RowFile implements Iterator<Object>, Closeable {
    private final InputStream stream;
    private final LineSource lines;
    private final Mapping mapping;
    private String line;
    private long number;
    private long rows;

    RowFile(Path path, Mapping mapping) throws IOException {
        if (Pipes.isStandard(path) || Pipes.isPipe(path)) {
            throw CliException.mistake("a load reads its rows again to resume, so save them in a file first");
        }
        this.mapping = mapping;
        this.stream = LineSource.open(path);
        this.lines = new LineSource(path, stream);
    }

    @Override
    public boolean hasNext() {
        try {
            line = line == null ? lines.next() : line;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return !line.isEmpty();
    }

    @Override
    public Object next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        } else if (++number < lines.lineNumber()) {
            return null;
        }
        String text = line;
        line = null;
        rows++;
        JsonNode row;
        try {
            row = Json.read(text);
        } catch (IllegalArgumentException e) {
            throw refused(e, ". Each line has to hold one whole row, as in JSON Lines");
        }
        try {
            return mapping.read(row);
        } catch (IllegalArgumentException e) {
            throw refused(e, "");
        }
    }

    private CliException refused(IllegalArgumentException cause, String remedy) {
        return lines.refused(
                Text.escape(String.valueOf(cause.getMessage()).replace("in line 1, column", "in column")) + remedy);
    }

    /** How many it has given. */
    long rows() {
        return rows;
    }

    /** Reads all rows, reporting their count so far, and returns a digest of their lines. */
    String check(LongConsumer progress) {
        Digest digest = Digest.sha256(new byte[0]);
        while (hasNext()) {
            String text = line;
            next();
            if (line == null) { // Otherwise it has only passed an empty line.
                digest = Digest.sha256(digest.toArray(), (number + " " + text).getBytes(StandardCharsets.UTF_8));
            }
            progress.accept(rows);
        }
        return digest.toBytes().toHex();
    }

    @Override
    public void close() throws IOException {
        stream.close();
    }
}
