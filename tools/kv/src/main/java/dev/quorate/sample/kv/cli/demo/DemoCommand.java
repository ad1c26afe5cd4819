package dev.quorate.sample.kv.cli.demo;

import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.operator.cli.ProtocolOption;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kv demo}. */
@Command(
        name = "demo",
        description = {
            "Watch a cluster outvote a replica that lies, repair its altered state, and survive a killed primary. Runs four replica"
                    + " processes on this machine (three with minbft) and a client, then checks that no write was lost.",
            "Takes half a minute, and leaves nothing behind."
        })
public final class DemoCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ProtocolOption protocol;

    @Option(
            names = "--usig",
            paramLabel = "NAME",
            description = "The USIG provider for minbft: the software USIGs ed25519 (default) and hmac, or tpm."
                    + " With tpm, each replica gets a software TPM (swtpm); this machine's TPM is never used.")
    private String usig;

    @Override
    public Integer call() throws Exception {
        int replicas = ProtocolName.smallestCluster(protocol.get());
        LocalCluster.Plan plan = LocalCluster.Plan.of(protocol.get(), replicas, 1, ReplicaProcess.QUICK_START);
        try (LocalCluster cluster = LocalCluster.create("kv-demo-", usig == null ? plan : plan.withUsig(usig))) {
            return run(cluster);
        }
    }

    private int run(LocalCluster cluster) throws IOException, InterruptedException {
        try {
            new Demo(cluster, spec.commandLine().getOut()).run();
            return 0;
        } catch (RuntimeException | IOException e) {
            String reason = e.getMessage() == null ? e.toString() : e.getMessage();
            throw CliException.failure(
                    "the demo failed: " + reason + " (the replicas' logs are in " + cluster.keepFolder() + ")", e);
        }
    }
}
