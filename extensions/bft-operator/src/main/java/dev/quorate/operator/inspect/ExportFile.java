package dev.quorate.operator.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.crypto.files.HeldFile;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.JsonText;
import dev.quorate.operator.cli.Text;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A locked file of JSON Lines that all begin alike. A crash may have torn the last one. Nothing changes before {@link #append}. */
final class ExportFile implements Closeable {
    /** The marker of an empty journal has the number -1. */
    static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}|-1");

    private static final Pattern BEGINNING = Pattern.compile("\\{\\s*\"cluster\"\\s*:\\s*\"");
    private static final int BLOCK_BYTES = 8 << 10;

    private final Path path;
    private final FileChannel file;
    private final HeldFile held;

    /** Where the last whole line begins, and where it ends without its line break. */
    private long start;

    private long end;

    /** Null until the file is changed. */
    private Writer out;

    ExportFile(Path path) throws IOException {
        if (path.toString().equals("-")
                || (Files.exists(path) && !Files.isRegularFile(path))
                || Files.notExists(path.toAbsolutePath().getParent())) {
            throw CliException.mistake("cannot write " + Text.quote(path) + ": name a file in an existing directory");
        }
        this.path = path;
        this.file = FileChannel.open(
                path,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                PrivateFiles.ownerOnly(path, "rw-------"));
        this.held = new HeldFile(path);
    }

    /** Locks the file, and returns its content without a torn line. */
    InputStream wholeLines() throws IOException {
        if (file.tryLock() == null) {
            throw CliException.failure("another export is writing " + Text.quote(path) + "; wait for it to finish");
        }
        Map<String, Object> last = lineBefore(file.size());
        if (last.isEmpty()
                && afterLast(file.size(), each -> each == '\n') <= end
                && JsonText.isCut(text(end - start))) {
            last = lineBefore(start);
        }
        if (end > 0 && !NUMBER.matcher(String.valueOf(last.get("number"))).matches()) {
            throw foreign();
        }
        return new FilterInputStream(from(0)) {
            @Override
            public int read() throws IOException {
                return file.position() < end ? in.read() : -1;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                long left = end - file.position();
                return left > 0 ? in.read(bytes, offset, (int) Math.min(length, left)) : -1;
            }
        };
    }

    @SuppressWarnings("JdkObsolete") // hitEnd tells whether a cut-off line may be the beginning of one.
    private Map<String, Object> lineBefore(long limit) throws IOException {
        end = afterLast(limit, each -> each > ' '); // A power loss may leave zeros.
        start = afterLast(end, each -> each == '\n');
        Matcher beginning = BEGINNING.matcher(text(Math.min(end - start, BLOCK_BYTES)));
        if ((!beginning.lookingAt() && !beginning.hitEnd()) || end - start > Integer.MAX_VALUE / 2) {
            throw foreign();
        }
        return JsonText.readOnly(text(end - start), Set.of("number"));
    }

    private String text(long length) throws IOException {
        return new String(from(start).readNBytes((int) length), UTF_8)
                .replaceFirst("^\uFEFF", "")
                .strip();
    }

    /** The position after the last such byte before a limit; 0 if there is none. */
    private long afterLast(long limit, IntPredicate isSought) throws IOException {
        for (long to = limit; to > 0; to -= BLOCK_BYTES) {
            long first = Math.max(0, to - BLOCK_BYTES);
            byte[] block = from(first).readNBytes((int) (to - first));
            for (int i = block.length; i > 0; i--) {
                if (isSought.test(Byte.toUnsignedInt(block[i - 1]))) {
                    return first + i;
                }
            }
        }
        return 0;
    }

    private InputStream from(long position) throws IOException {
        return Channels.newInputStream(file.position(position));
    }

    private CliException foreign() {
        return CliException.mistake(
                Text.quote(path)
                        + " does not end like an export of a journal, with one entry in each line and in UTF-8; name another file");
    }

    /** The first call drops a torn line. */
    void append(Map<String, Object> line) throws IOException {
        JsonText.write(line, writer());
        out.write('\n');
    }

    void flush() throws IOException {
        writer().flush();
        held.requireInPlace("Run the export again, and keep log rotation away from it");
    }

    private Writer writer() throws IOException {
        if (out == null) {
            file.truncate(end > 0 ? end + 1 : 0).position(end);
            out = new BufferedWriter(Channels.newWriter(file, UTF_8)).append(end > 0 ? "\n" : "");
        }
        return out;
    }

    @Override
    public void close() throws IOException {
        try (file) {
            file.force(true);
        }
    }
}
