package dev.quorate.sample.kv.cli;

import dev.quorate.core.InvocationException;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.Text;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.KvException;
import dev.quorate.sample.kv.format.KvLimits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;
import picocli.CommandLine;

/** Completes commands, their options, and keys that are in the store. */
record ShellCompleter(CommandLine commands, KvClient kv) implements Completer {
    private static final int MAX_KEYS = 50;
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    @Override
    public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
        words(line).map(Candidate::new).forEach(candidates::add);
    }

    private Stream<String> words(ParsedLine line) {
        if (line.wordIndex() == 0) {
            return Stream.concat(commands.getSubcommands().keySet().stream(), Stream.of("help", "exit"));
        }
        String command = line.words().get(0);
        CommandLine known = commands.getSubcommands().get(command);
        if (known == null) {
            return Stream.empty();
        }
        if (line.word().startsWith("-")) {
            return known.getCommandSpec().options().stream().map(CommandLine.Model.OptionSpec::longestName);
        }
        boolean isKey = !command.equals("status") && (line.wordIndex() == 1 || command.equals("scan"));
        return isKey ? keys(line.word().substring(0, line.wordCursor())) : Stream.empty();
    }

    private Stream<String> keys(String prefix) {
        Bytes from = Bytes.wrap(prefix.getBytes(StandardCharsets.UTF_8));
        if (from.length() > KvLimits.MAX_KEY_BYTES) {
            return Stream.empty();
        }
        try {
            return KvClient.await(kv.scan(from, Optional.empty(), MAX_KEYS), PATIENCE).entries().stream()
                    .map(entry -> Text.escape(entry.key()))
                    .filter(key -> key.startsWith(prefix) && !key.contains("\\"));
        } catch (InvocationException | KvException e) {
            return Stream.empty(); // The next command says what is wrong.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Stream.empty();
        }
    }
}
