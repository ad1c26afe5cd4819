package dev.quorate.sample.kv.cli;

import dev.quorate.core.KeyRange;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.KvResult.Page;
import dev.quorate.sample.kv.ProvenRange;
import dev.quorate.sample.kv.format.KvLimits;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kv scan}. */
@Command(
        name = "scan",
        description = {
            "List entries in key order, one per line, with a tab between key and value.",
            "Unprintable bytes are shown as \\xNN; --hex shows everything in hexadecimal.",
            "A long list is read in several operations, so it is not a snapshot. To copy the store, use 'kv backup'."
        })
final class ScanCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientOptions client;

    @Mixin
    private ProofOptions proof;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FROM",
            description = "Start at this key (default: the first).")
    private String from;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "TO",
            description = "Stop before this key (default: scan to the end).")
    private String to;

    @Option(names = "--prefix", description = "List only the keys that begin with FROM.")
    private boolean prefix;

    @Option(names = "--limit", paramLabel = "N", description = "List only the first N entries (default: all).")
    private Integer limit;

    @Override
    public Integer call() throws Exception {
        if (prefix && (from == null || to != null)) {
            throw CliException.mistake(from == null ? "--prefix needs a key" : "give --prefix or TO, not both");
        }
        Bytes first = from == null ? Bytes.EMPTY : client.parse(from);
        if (prefix && first.length() > KvLimits.MAX_KEY_BYTES) {
            throw CliException.mistake(
                    "the prefix is too long: a key has at most " + KvLimits.MAX_KEY_BYTES + " bytes");
        }
        Optional<Bytes> end = prefix
                ? KeyRange.withPrefix(first).to()
                : Optional.ofNullable(to).map(client::parse);
        if (limit != null && limit < 1) {
            throw CliException.mistake("--limit must be at least 1, not " + limit);
        }
        if (proof.isWanted()) {
            listProven(first, end);
        } else {
            client.use(kv -> list(kv, first, end));
        }
        return 0;
    }

    /** A result has a limited size, so it asks page after page. Returns how many entries it has listed. */
    private long list(KvClient kv, Bytes first, Optional<Bytes> end) throws InterruptedException {
        Page page = client.await(kv.scan(first, end, wanted(0)));
        long listed = print(page);
        while (page.more() && wanted(listed) > 0 && !spec.commandLine().getOut().checkError()) {
            page = client.await(kv.scan(after(page), end, wanted(listed)));
            listed += print(page);
        }
        noteLimit(page, listed);
        return listed;
    }

    private void listProven(Bytes first, Optional<Bytes> end) throws IOException, InterruptedException {
        ProvenRange range = proof.fetch(client, kv -> kv.proveScan(first, end, wanted(0)));
        Page page = new Page(range.entries(), range.more());
        int listed = print(page);
        if (page.more() && wanted(listed) > 0) {
            throw CliException.failure("the list is incomplete: one proof can hold only these " + listed
                    + " entries. Prove the rest in another scan, which begins with the last key");
        }
        noteLimit(page, listed);
    }

    /** How many entries the next page may have. */
    private int wanted(long listed) {
        return (int) Math.min(KvLimits.MAX_SCAN_ENTRIES, limit == null ? Long.MAX_VALUE : limit - listed);
    }

    /** The smallest key after those of a page. */
    private static Bytes after(Page page) {
        Bytes last = page.entries().getLast().key();
        return KeyRange.key(last).to().orElseThrow();
    }

    private int print(Page page) {
        PrintWriter out = spec.commandLine().getOut();
        page.entries().forEach(entry -> out.println(client.show(entry.key()) + "\t" + client.show(entry.value())));
        return page.entries().size();
    }

    private void noteLimit(Page last, long listed) {
        if (last.more() && wanted(listed) == 0) {
            spec.commandLine().getErr().println("kv: there is more after these " + listed);
        }
    }
}
