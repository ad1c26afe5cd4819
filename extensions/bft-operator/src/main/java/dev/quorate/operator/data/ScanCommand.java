package dev.quorate.operator.data;

import dev.quorate.core.KeyRange;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code scan}. */
@Command(
        name = "scan",
        sortOptions = false,
        description = {
            "Print the entries of a stored collection as JSON Lines, in the order of their keys.",
            "It reads in pages, so it may show calls that are made meanwhile. Keys are JSON, but without quotes around a string.",
            "The client must be allowed to watch these keys, or from level 9 to take backups."
        })
public final class ScanCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

    @Parameters(
            index = "1",
            paramLabel = "COLLECTION",
            description = "A stored collection, as in Ledger.accounts or accounts.")
    private String name;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "The beginning of a string, or an array of a record's first components.")
    private String prefix;

    @Option(names = "--from", paramLabel = "KEY", description = "This key and later ones.")
    private String from;

    @Option(names = "--after", paramLabel = "KEY", description = "The keys after this one.")
    private String after;

    @Option(names = "--to", paramLabel = "KEY", description = "The keys before this one.")
    private String to;

    @Option(names = "--limit", paramLabel = "N", description = "Print at most this many entries (default: all).")
    private Integer limit;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (Stream.of(prefix, from, after).filter(Objects::nonNull).count() > 1 || (prefix != null && to != null)) {
            throw CliException.mistake("give --prefix alone, or --to with either --from or --after");
        } else if (limit != null) {
            CliException.requireRange("--limit", limit, 1, Integer.MAX_VALUE);
        }
        LiveCollection<?, ?> collection = new LiveCollection<>(Members.collection(spec, name));
        KeyRange range = prefix == null ? collection.range(from, after, to) : collection.withPrefix(prefix);
        collection.print(spec, key, range, limit == null ? Long.MAX_VALUE : limit, /* showsKeys= */ true);
        return 0;
    }
}
