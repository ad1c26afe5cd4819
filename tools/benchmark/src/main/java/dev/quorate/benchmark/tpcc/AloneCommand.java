package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.tpcc.LoneReplica.Cost;
import dev.quorate.benchmark.tpcc.Terminal.Transaction;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Progress;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code tpcc alone}. */
@Command(
        name = "alone",
        sortOptions = false,
        description =
                "Measure the CPU time of each transaction on the service's thread, with idempotency keys, the journal and RocksDB but without consensus. Takes about a minute.")
final class AloneCommand implements Callable<Integer> {
    /** Longer than the journal keeps its entries, and the service the outcomes of calls. */
    private static final Duration IDLE = Duration.ofDays(31);

    /** The load runs in the version before, so that the journal holds only transactions. */
    private static final int JOURNAL_SINCE = 1;

    @Spec
    private CommandSpec spec;

    @Mixin
    private Scale scale;

    @Option(
            names = "--transactions",
            paramLabel = "N",
            defaultValue = "20000",
            description = "How many to measure, after as many to warm up (default: ${DEFAULT-VALUE}).")
    private int transactions;

    /** The transactions of one kind, or of all. */
    private record Total(long count, Cost cost) {
        Total plus(Total other) {
            return new Total(count + other.count, cost.plus(other.cost));
        }
    }

    @Override
    public Integer call() throws IOException {
        scale.check();
        CliException.requireRange("--transactions", transactions, 100, 10_000_000);
        Progress progress = new Progress(spec);
        ObjectService service = Wholesaler.service(JOURNAL_SINCE);
        try (Scratch scratch = Scratch.temporary("tpcc-");
                LoneReplica replica = new LoneReplica(service, scratch.path().resolve("map"))) {
            new Population(ObjectClient.of(OrderEntry.class, replica), scale).load(progress::say);
            replica.setServiceVersion(JOURNAL_SINCE);
            OrderEntry database = ObjectClient.of(OrderEntry.class, new KeyedClient(replica, replica));
            Terminal terminal = new Terminal(database, scale, 1);
            progress.say("warming up");
            run(terminal, replica, transactions);

            progress.say("measuring");
            Cost before = replica.ofCheckpoints();
            Map<Transaction, Total> usual = run(terminal, replica, transactions);
            Total checkpoints = new Total(transactions, replica.ofCheckpoints().minus(before));
            replica.pass(IDLE);
            // Each transaction purges four entries, so the backlog outlasts these.
            Total purging = sum(run(terminal, replica, transactions / 4));

            progress.say("checking the consistency conditions");
            Consistency.require(
                    "the replica", new Tables.Replicated(replica), scale.initialOrders() + terminal.placedOrders());
            progress.end();
            print(service, usual, checkpoints, purging);
        } finally {
            progress.end();
        }
        return 0;
    }

    private static Map<Transaction, Total> run(Terminal terminal, LoneReplica replica, int count) {
        Map<Transaction, Total> totals = new EnumMap<>(Transaction.class);
        for (int i = 0; i < count; i++) {
            totals.merge(terminal.runNext(), new Total(1, replica.ofLastCall()), Total::plus);
        }
        return totals;
    }

    private static Total sum(Map<Transaction, Total> totals) {
        return totals.values().stream().reduce(Total::plus).orElseThrow();
    }

    private void print(ObjectService service, Map<Transaction, Total> usual, Total checkpoints, Total purging) {
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
                Locale.ROOT,
                "%s: %,d entries, %d MiB. Heap: %d MiB.%n%n",
                scale,
                service.state().size(),
                service.state().bytes() >> 20,
                Runtime.getRuntime().maxMemory() >> 20);
        out.printf("%-28s %8s %13s%n", "for each transaction", "CPU us", "KB allocated");
        usual.forEach((kind, total) -> printRow(out, kind.toString(), total));
        printRow(out, "standard mix", sum(usual));
        printRow(out, "mix during a journal's purge", purging);
        printRow(out, "checkpoints, in addition", checkpoints);
        out.println();
        out.println(TpccCommand.VERDICT);
    }

    private static void printRow(PrintWriter out, String name, Total total) {
        out.printf(
                Locale.ROOT,
                "%-28s %8.0f %13.0f%n",
                name,
                total.cost().nanos() / 1e3 / total.count(),
                total.cost().bytes() / 1e3 / total.count());
    }
}
