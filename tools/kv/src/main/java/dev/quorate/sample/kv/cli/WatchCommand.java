package dev.quorate.sample.kv.cli;

import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.sample.kv.KvClient;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kv watch}. */
@Command(
        name = "watch",
        description = {
            "Print changes to a key, a prefix or a range as they happen, until Ctrl-C.",
            "Each line has the position, 'put' or 'delete', the key and the value, separated by tabs.",
            "A line with 'gap' means that changes up to its position may be missing."
        })
final class WatchCommand implements Callable<Integer> {
    /** How old the position to resume from gets while nothing changes. Longer than the default timeout, so that it can occur. */
    private static final Duration WAIT = Duration.ofSeconds(15);

    /** How long the exit waits for a reader that does not take the output. */
    private static final long EXIT_MILLIS = 1000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientOptions client;

    @Parameters(index = "1", arity = "0..1", paramLabel = "KEY", description = "The key to watch (default: all keys).")
    private String key;

    @Option(names = "--prefix", description = "Watch all keys that begin with KEY.")
    private boolean prefix;

    @Option(names = "--to", paramLabel = "END", description = "Watch the keys from KEY (inclusive) to END (exclusive).")
    private String to;

    @Option(
            names = "--after",
            paramLabel = "POSITION",
            description = "Resume after this position of an earlier watch (default: begin now).")
    private Long after;

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Exit after N lines, once the rest of that position's changes have been printed.")
    private long count = Long.MAX_VALUE;

    /** Everything up to here has been printed. Guarded by this. */
    private SequenceNumber position;

    @Override
    public Integer call() throws Exception {
        if (count < 1 || (after != null && after < 0)) {
            throw CliException.mistake(count < 1 ? "--count must be at least 1" : "--after must not be negative");
        } else if (prefix && (key == null || to != null)) {
            throw CliException.mistake(key == null ? "--prefix needs a KEY" : "give --prefix or --to, not both");
        }
        return client.use(kv -> {
            KeyRange range = range();
            begin(client.await(kv.watch(range)).position());
            Thread stop = new Thread(this::stop);
            Runtime.getRuntime().addShutdownHook(stop);
            try {
                follow(kv, range);
                return 0;
            } finally {
                remove(stop);
            }
        });
    }

    private KeyRange range() {
        Bytes first = key == null ? Bytes.EMPTY : client.parse(key);
        if (to != null) {
            return new KeyRange(first, Optional.of(client.parse(to)));
        }
        return key == null || prefix ? KeyRange.withPrefix(first) : KeyRange.key(first);
    }

    private synchronized void begin(SequenceNumber now) {
        position = after == null ? now : new SequenceNumber(after);
        say("watching after position " + position.value());
        if (position.isAfter(now)) {
            say("the cluster is only at position " + now.value()
                    + ", so the next changes are not shown, unless a gap follows");
        }
    }

    private void follow(KvClient kv, KeyRange range) throws InterruptedException {
        boolean isCutOff = false;
        while (count > 0 && !spec.commandLine().getOut().checkError()) {
            try {
                MapChanges told = KvClient.await(kv.watch(range, position(), WAIT), Duration.ofDays(1));
                print(told);
                isCutOff = false;
            } catch (InvocationException e) {
                if (e.reason() != InvocationException.Reason.TIMEOUT) {
                    throw e;
                } else if (!isCutOff) {
                    say("too few replicas answer; still trying");
                }
                isCutOff = true;
            }
        }
    }

    private synchronized SequenceNumber position() {
        return position;
    }

    /** Prints whole positions only, so that a later watch can resume after the last one. */
    private synchronized void print(MapChanges told) {
        PrintWriter out = spec.commandLine().getOut();
        if (told.hasGap()) {
            out.println(told.position().value() + "\tgap");
            say("changes after position " + position.value() + " may be missing; read the keys again with get or scan");
            count--;
        }
        for (MapChanges.Change change : told.changes()) {
            if (count <= 0 && change.position().isAfter(position)) {
                return;
            }
            String shown = client.show(change.key());
            out.println(change.position().value() + "\t"
                    + change.value()
                            .map(value -> "put\t" + shown + "\t" + client.show(value))
                            .orElse("delete\t" + shown));
            position = change.position();
            count--;
        }
        position = told.position();
    }

    /** Ends the process after a signal, whose own exit code would say that something went wrong. */
    private void stop() {
        Thread farewell = new Thread(this::exit);
        farewell.start();
        try {
            farewell.join(EXIT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void exit() {
        say("stopped; resume with --after " + position.value());
        Runtime.getRuntime().halt(0);
    }

    private static void remove(Thread stop) throws InterruptedException {
        try {
            Runtime.getRuntime().removeShutdownHook(stop);
        } catch (IllegalStateException e) {
            stop.join(); // The process is ending already.
        }
    }

    private void say(String message) {
        spec.commandLine().getErr().println("kv: " + message);
    }
}
