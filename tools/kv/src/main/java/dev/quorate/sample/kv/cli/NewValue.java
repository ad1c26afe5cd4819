package dev.quorate.sample.kv.cli;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Pipes;
import dev.quorate.operator.cli.Text;
import dev.quorate.sample.kv.format.KvLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The value that a command writes: an argument, or the contents of a file or a pipe. */
final class NewValue {
    static final String DESCRIPTION =
            "The new value, or - for standard input. Put -- before a value that is or begins with -.";

    private final boolean mayReadInput;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Take the value from this file, with any final newline.")
    private Path file;

    NewValue() {
        this(true);
    }

    /** @param mayReadInput false in the shell, whose standard input holds its commands */
    NewValue(boolean mayReadInput) {
        this.mayReadInput = mayReadInput;
    }

    /** @param value the argument, or null */
    Bytes get(String value, ClientOptions client) throws IOException {
        if ((value == null) == (file == null)) {
            throw CliException.mistake("give either a VALUE or --file");
        } else if (file != null) {
            return read(file, client);
        }
        List<String> typed = spec.commandLine().getParseResult().originalArgs();
        return value.equals("-") && !typed.contains("--") ? read(Path.of(value), client) : client.parse(value);
    }

    private Bytes read(Path source, ClientOptions client) throws IOException {
        String name = Pipes.isStandard(source) ? "standard input" : Text.quote(source);
        if (Pipes.isStandard(source) && !mayReadInput) {
            throw CliException.mistake(
                    "standard input holds the shell's commands: give --file FILE, or put -- before a - to store it");
        }
        int max = client.isHex() ? 2 * KvLimits.MAX_VALUE_BYTES + "\r\n".length() : KvLimits.MAX_VALUE_BYTES;
        byte[] bytes = Pipes.read(source, max);
        try {
            return client.isHex() ? Bytes.fromHex(TextFiles.lenient(bytes).strip()) : Bytes.wrap(bytes);
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(name + " is not one line of hexadecimal digits, as --hex requires", e);
        }
    }
}
