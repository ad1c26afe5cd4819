package dev.quorate.sample.kv.cli;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.KvException;
import dev.quorate.sample.kv.cli.shared.Connections;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kv migrate}. */
@Command(
        name = "migrate",
        description = {
            "Move the entries from heap to disk, in a cluster created by an earlier release.",
            "All replicas must run this release. Clients can keep working, and the command is safe to interrupt and rerun."
        })
final class MigrateCommand implements Callable<Integer> {
    private static final Duration GRACE = Duration.ofSeconds(1);
    private static final int STEPS_PER_REPORT = 16;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

    @Option(
            names = {"--timeout", "--wait"},
            paramLabel = "SECONDS",
            defaultValue = "60",
            converter = Seconds.class,
            description = "How long to wait for each step (default: ${DEFAULT-VALUE}).")
    private Duration timeout;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Progress progress = new Progress(spec);
        ClusterConfig config = Connections.withTimeout(key.config(spec), timeout);
        try (KvClient kv = new KvClient(key.connect(config))) {
            long left = firstStep(kv);
            for (int steps = 0; left > 0; steps++) {
                if (steps % STEPS_PER_REPORT == 0) {
                    progress.say(left + " entries are left to move");
                }
                left = await(kv.migrate());
            }
            long size = await(kv.size());
            progress.end();
            spec.commandLine().getOut().println("the store has migrated; entries: " + size);
            return 0;
        } catch (InvocationException e) {
            progress.end();
            throw e.reason() == InvocationException.Reason.TIMEOUT
                    ? CliException.failure(Connections.noResult(timeout, e) + "; run this again to continue", e)
                    : e;
        }
    }

    private long firstStep(KvClient kv) throws InterruptedException {
        try {
            return await(kv.migrate());
        } catch (KvException refused) {
            // After an upgrade, a replay of the log would execute the refused step. A checkpoint removes it from the
            // log.
            int interval = kv.bft().cluster().limits().get(Limit.CHECKPOINT_INTERVAL);
            for (int batch = 0; batch < 2 * interval; batch++) {
                await(kv.noop(Bytes.EMPTY, 0));
            }
            throw CliException.failure(
                    "the replicas run an earlier release, and nothing has changed; upgrade all of them first", refused);
        }
    }

    private <T> T await(CompletableFuture<T> result) throws InterruptedException {
        return KvClient.await(result, timeout.plus(GRACE));
    }
}
