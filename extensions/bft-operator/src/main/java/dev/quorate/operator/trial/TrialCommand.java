package dev.quorate.operator.trial;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.Protocol;
import dev.quorate.core.config.ChangeText;
import dev.quorate.objects.inspect.Contents;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.KnownService;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.operator.cli.Startup;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.operator.json.ExampleCall;
import dev.quorate.operator.json.JsonMethod;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code trial}: runs the program's own commands {@code init}, {@code replica} and {@code gateway}. */
@Command(
        name = Startup.TRIAL,
        description = {
            "Run all replicas and any gateway on this machine, until Ctrl-C. Only for trials.",
            "Creates the cluster if DIR has none, and keeps its data. Each process has a log and a .pid file in DIR."
        })
public final class TrialCommand implements Callable<Integer> {
    private static final Duration ROUND = Duration.ofSeconds(1);

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "DIR", description = "The cluster directory, with the keys of all replicas.")
    private Path path;

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            converter = ProtocolName.class,
            description = "The protocol of a new cluster: pbft (default), or minbft with a software USIG.")
    private Protocol protocol;

    @Option(
            names = "--base-port",
            paramLabel = "P",
            description = "Replica N of a new cluster listens on port P+N (default: 17000).")
    private Integer basePort;

    @Option(names = "--http", paramLabel = "PORT", description = "The gateway's port (default: 8400).")
    private Integer http;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!has("replica")) {
            throw CliException.mistake(
                    "a trial cannot run a program's own command 'replica'. Start each replica with that");
        } else if (http != null && !has("gateway")) {
            throw CliException.mistake("this program has no gateway, so leave out --http");
        }
        List<String> program = OwnProgram.again(spec);
        int exitCode = Files.exists(new ClusterFolder(path).configFile()) ? 0 : create();
        if (exitCode == 0) {
            try (TrialProcesses processes = new TrialProcesses(program, path)) {
                run(config(), processes, spec.commandLine().getOut());
            }
        }
        return exitCode;
    }

    private boolean has(String server) {
        return Program.hasServer(spec.parent(), server);
    }

    private int create() {
        List<String> arguments = new ArrayList<>();
        if (protocol == Protocol.MINBFT) {
            arguments.addAll(List.of("--protocol", protocol.configName(), "--usig", UsigChoice.ED25519));
        }
        if (basePort != null) {
            arguments.add("--base-port=" + basePort);
        }
        arguments.addAll(List.of("--", path.toString()));
        return spec.parent()
                .subcommands()
                .get("init")
                .setOut(new PrintWriter(Writer.nullWriter()))
                .execute(arguments.toArray(String[]::new));
    }

    private ClusterConfig config() throws IOException {
        ClusterConfig config = Program.of(spec).config(path);
        ReplicaInfo first = config.replicas().getFirst();
        if ((protocol != null && protocol != config.protocol())
                || (basePort != null && basePort + first.number() != first.port())) {
            throw CliException.mistake(path + " has a cluster with another protocol or other ports."
                    + " Leave out those options, or name a new directory");
        }
        for (ReplicaInfo replica : config.replicas()) {
            if (!Files.exists(new ClusterFolder(path).replicaKey(replica.number()))) {
                throw CliException.mistake(path + " lacks the key of replica " + replica.number()
                        + ", so it is no trial cluster. Start your own replica with the command 'replica'");
            }
        }
        return config;
    }

    private void run(ClusterConfig config, TrialProcesses processes, PrintWriter out)
            throws IOException, InterruptedException {
        out.printf("This cluster is only for trials: one machine has all its replicas and keys.%n");
        out.printf(
                "Starting %d %s replicas, which tolerate %s. Their data and logs stay in %s.%n",
                config.n(), config.protocol().configName(), ChangeText.faults(config), path);
        String folder = path.toAbsolutePath().toString();
        for (ReplicaInfo replica : config.replicas()) {
            processes.start("replica " + replica.number(), "replica", folder, String.valueOf(replica.number()));
        }
        Optional<ChildProcess> gateway =
                has("gateway") ? Optional.of(processes.start("gateway", gatewayCommand(folder))) : Optional.empty();
        processes.awaitListening();
        awaitService(config, processes);
        out.printf("Ready. Ctrl-C stops the cluster. Try this in another terminal:%n");
        out.printf("  %s%n", gateway.isPresent() ? suggestionOf(gateway.get()) : suggestion());
        processes.supervise(out);
    }

    private String[] gatewayCommand(String folder) {
        return Stream.concat(
                        Stream.of("gateway", folder, "--drain=0", ExampleCall.OPTION),
                        Stream.ofNullable(http).map(port -> "--http=" + port))
                .toArray(String[]::new);
    }

    private void awaitService(ClusterConfig config, TrialProcesses processes) throws IOException, InterruptedException {
        ClusterFolder folder = new ClusterFolder(path);
        try (BftClient client = folder.connect(config, folder.ownClient(config))) {
            ClusterHealth health;
            do {
                processes.requireAlive();
                var answers = StatusProbe.askUntil(client, ROUND, ClusterHealth::isAvailable);
                health = ClusterHealth.of(client.cluster(), answers);
            } while (!health.isAvailable());
        }
    }

    private static String suggestionOf(ChildProcess gateway) throws IOException {
        return gateway.output()
                .lines()
                .filter(line -> line.startsWith("curl "))
                .findFirst()
                .orElseThrow();
    }

    private String suggestion() {
        String program = Program.of(spec).startedAs();
        return KnownService.ifAvailable(spec).map(Contents::interfaces).orElse(List.of()).stream()
                .flatMap(type -> JsonMethod.of(type, type).stream().flatMap(method -> exampleOf(type, method).stream()))
                .findFirst()
                .map(call -> program + " call " + Text.quote(path) + " " + call)
                .orElse(program + " status " + Text.quote(path));
    }

    private static Optional<String> exampleOf(Class<?> type, JsonMethod method) {
        return ExampleCall.arguments(method.parameters(), method.remote().isReadOnly())
                .map(json -> type.getSimpleName() + "." + method.name() + " '" + json + "'");
    }
}
