package dev.quorate.operator.status;

import dev.quorate.core.BftClient;
import dev.quorate.monitor.Dashboard;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.HttpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code dash}: a page that shows the cluster. */
@Command(
        name = "dash",
        description = {
            "Serve a live dashboard until Ctrl-C: health, the primary, lagging and"
                    + " suspected replicas, throughput, round trips and reconfigurations.",
            "It works with any service, because it only queries the replicas' status and submits no calls.",
            "There is no password, so anybody who can reach the page sees all of it."
        })
public final class DashCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

    @Option(
            names = "--http",
            paramLabel = HttpAddress.LABEL,
            defaultValue = "8080",
            converter = HttpAddress.class,
            description = "Where to serve it (default: port ${DEFAULT-VALUE}, for this machine only).")
    private InetSocketAddress address;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (BftClient client = key.connect(key.config(spec));
                Dashboard dashboard = start(client)) {
            spec.commandLine().getOut().println("The cluster is shown at " + HttpAddress.url(dashboard.address()));
            new CountDownLatch(1).await();
        }
        return 0;
    }

    private Dashboard start(BftClient client) {
        try {
            return Dashboard.start(address, client);
        } catch (IOException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
    }
}
