package dev.quorate.operator.backup;

import dev.quorate.core.Backup;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Pipes;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Where {@code backup} writes the backup, and its summary.
 *
 * @param record gets the summary; null if that is to be printed
 */
record BackupOutput(CommandSpec spec, Path file, Path record) {
    private static final Set<String> STANDARD_OUTPUT = Set.of("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1");

    private boolean isStandardOutput() {
        return STANDARD_OUTPUT.contains(file.toString());
    }

    /** Whether the backup goes into a stream, and not into a new file. */
    boolean isStream() throws IOException {
        return isStandardOutput() || Pipes.isPipe(file);
    }

    /** Refuses what would otherwise fail only after the backup. */
    void check() throws IOException {
        if (isStandardOutput() && isTerminal()) {
            throw CliException.mistake(
                    "a backup is binary data, and standard output is a terminal: name a file, or add a pipe");
        } else if (record != null && (Pipes.isStandard(record) || record.equals(file))) {
            throw CliException.mistake("--summary needs a file of its own");
        }
        append("");
    }

    /** Only Linux tells. {@link System#console} has another meaning in each version of Java. */
    private static boolean isTerminal() throws IOException {
        Path output = Path.of("/proc/self/fd/1");
        return Files.isSymbolicLink(output)
                && Files.readSymbolicLink(output).toString().matches("/dev/(pts/|tty).*");
    }

    OutputStream openStream() throws IOException {
        return isStandardOutput() ? new StandardOutput() : Files.newOutputStream(file, StandardOpenOption.WRITE);
    }

    /** Prints the summary, and further lines. If standard output has the backup, only a terminal gets them. */
    void summarize(Backup backup, List<String> notes) throws IOException {
        StringWriter text = new StringWriter();
        PrintWriter lines = new PrintWriter(text);
        lines.println("Wrote and verified " + (isStandardOutput() ? "the backup" : Text.quote(file)) + ".");
        BackupSummary.print(lines, backup);
        notes.forEach(lines::println);
        if (record != null) {
            append(text.toString());
        } else if (!isStandardOutput()) {
            spec.commandLine().getOut().append(text.toString()).flush();
        } else if (Program.of(spec).isOnTerminal()) {
            spec.commandLine().getErr().append(text.toString()).flush();
        }
    }

    private void append(String text) throws IOException {
        if (record != null) {
            Files.writeString(record, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    /** Unlike {@link System#out} itself, it throws as soon as nobody takes the output. */
    private static final class StandardOutput extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            System.out.write(bytes, offset, length);
            if (System.out.checkError()) {
                throw new IOException("the disk is full, or the reader closed the pipe");
            }
        }
    }
}
