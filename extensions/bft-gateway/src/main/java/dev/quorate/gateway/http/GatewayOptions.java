package dev.quorate.gateway.http;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Limit;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.core.runtime.Library;
import dev.quorate.core.service.LogText;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.threads.Schedulers;
import dev.quorate.gateway.api.Api;
import dev.quorate.gateway.api.Routes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.EndOfInput;
import dev.quorate.operator.cli.HttpAddress;
import dev.quorate.operator.cli.LogLevel;
import dev.quorate.operator.cli.ReadSource;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.operator.json.ExampleCall;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of a command that runs a gateway, whatever it serves. */
public final class GatewayOptions {
    public static final String TRUST = "Anybody with a token acts with your client key, and must trust"
            + " the gateway's answers. Run it next to your own programs.";

    /** How long the start waits for the replicas to admit or refuse the key. */
    private static final int KEY_CHECK_MILLIS = 3000;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

    @Mixin
    private ReadSource source;

    @Option(
            names = "--http",
            paramLabel = HttpAddress.LABEL,
            defaultValue = "8400",
            converter = HttpAddress.class,
            description =
                    "Where to listen (default: port ${DEFAULT-VALUE}, for this machine only). Other addresses need TLS.")
    private InetSocketAddress address;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "The accepted bearer tokens, one per line, each optionally followed"
                    + " by 'read-only'. Created if missing (default: DIR/gateway.token).")
    private Path tokenFile;

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "The certificate chain for HTTPS, in PEM.")
    private Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "The certificate's private key, as unencrypted PKCS #8 in PEM.")
    private Path privateKey;

    @Option(
            names = "--name",
            paramLabel = "HOST",
            description = "An additional host name by which callers reach the gateway. Repeatable.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--drain",
            paramLabel = "SECONDS",
            defaultValue = "5",
            converter = Seconds.class,
            description =
                    "After SIGTERM, serve at least this long while a load balancer moves the callers (default: ${DEFAULT-VALUE}). With 0, stop as after Ctrl-C.")
    private Duration drain;

    @Option(
            names = "--require-idempotency-key",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true", // Otherwise picocli would swap the meanings of the two spellings.
            description =
                    "Refuse writes without an Idempotency-Key header, which a retrying caller or proxy could run twice (default: on).")
    private boolean requiresKeys;

    @Option(names = "--openapi", help = true, description = "Print the OpenAPI description, and exit. Needs no DIR.")
    private boolean describes;

    @Option(names = ExampleCall.OPTION, hidden = true)
    private boolean suggestsCall;

    @Mixin
    private EndOfInput endOfInput;

    /** For each secret whose files cannot be read any more, what the log has said about that. */
    private final Map<String, String> warnings = new HashMap<>();

    /** Reads files again. */
    private interface Reload {
        void run() throws IOException;
    }

    /**
     * Serves until the process ends or the thread is interrupted. Calls that are in flight then get their answers.
     *
     * @throws CliException when the gateway can no longer serve
     */
    public int serve(Supplier<List<Api>> served) throws IOException {
        LogLevel.onServing();
        endOfInput.watch();
        Stream.of(Library.NETTY, Library.JACKSON, Library.MICROMETER)
                .forEach(library -> library.require(GatewayOptions.class.getClassLoader()));
        List<Api> apis = served.get().stream()
                .map(api -> requiresKeys ? api : api.withOptionalKeys())
                .toList();
        if (describes) {
            print(Routes.describe(apis).strip());
            return 0;
        }
        ClusterConfig config = key.config(spec);
        warnIfReadOnly();
        apis.forEach(GatewayOptions::warnIfParametersLackNames);
        Optional<Tls> tls = tls();
        Guard.createIfMissing(tokenFile());
        Guard guard = new Guard(
                Guard.read(tokenFile()),
                Stream.concat(names.stream(), Stream.of(address.getHostString()))
                        .toList());
        try (BftClient client = key.connect(config)) {
            ClusterConfig latest = requireAdmitted(config);
            if (guard.admitsWriters() && apis.stream().anyMatch(Api::hasWrites)) {
                OutcomeQuota.check(latest.limits(), requiresKeys);
            }
            Optional<LocalSource> local = source.isChosen()
                    ? Optional.of(new LocalSource(source.open(client), source.number()))
                    : Optional.empty();
            try (Server server = new Server(
                    address,
                    tls.map(files -> files::context),
                    client,
                    local,
                    apis,
                    guard,
                    Capacity.of(config.limits()))) {
                Thread hook = new Thread(() -> stop(server, client));
                Runtime.getRuntime().addShutdownHook(hook);
                try {
                    if (suggestsCall) {
                        print(Curl.example(apis, HttpAddress.url(server.address()), tokenFile()));
                    }
                    supervise(server, guard, tls);
                } finally {
                    Runtime.getRuntime().removeShutdownHook(hook);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return 0;
    }

    private static void warnIfParametersLackNames(Api api) {
        if (api.calls().stream().anyMatch(call -> call.parameters().containsKey("arg0"))) {
            LoggerFactory.getLogger(GatewayOptions.class)
                    .warn(
                            "{} was compiled without -parameters, so callers must name its arguments arg0, arg1 and so on. Add that option to javac",
                            api.name());
        }
    }

    private void warnIfReadOnly() {
        if (!Files.isWritable(key.path())) {
            LoggerFactory.getLogger(GatewayOptions.class)
                    .warn(
                            "{} is read-only, so the gateway cannot keep its cluster.yaml current. Replace that file after each reconfiguration, or a restart may lock the gateway out",
                            key.path());
        }
    }

    /**
     * A cluster that does not answer is no reason not to start, so this asks with a client that gives up soon.
     *
     * @return the configuration that the client knows afterwards, which is newer than a stale file
     */
    private ClusterConfig requireAdmitted(ClusterConfig config) throws IOException {
        try (BftClient brief =
                key.connect(config.withLimits(config.limits().with(Limit.CLIENT_TIMEOUT, KEY_CHECK_MILLIS)))) {
            Optional<String> refusal = Health.keyRefusal(brief).join();
            if (refusal.isPresent()) {
                throw CliException.mistake(refusal.get());
            }
            return brief.cluster();
        }
    }

    private void supervise(Server server, Guard guard, Optional<Tls> tls) throws InterruptedException {
        Optional<String> failure = server.check();
        String url = HttpAddress.url(server.address()).replaceFirst("^http", tls.isPresent() ? "https" : "http");
        // Scripts wait for the beginning of this line.
        print("The gateway listens at " + url + " with the token in " + tokenFile() + ". Its description is at "
                + Routes.DESCRIPTION);
        Executor files = Schedulers.named("quorate-gateway-files");
        CompletableFuture<Void> reloading = CompletableFuture.completedFuture(null);
        for (int checksInReload = 0; failure.isEmpty(); failure = server.check()) {
            TimeUnit.SECONDS.sleep(1);
            if (reloading.isDone()) {
                CompletableFuture<?> begun = reloading;
                Blocking.join(() -> begun);
                checksInReload = 0;
                reloading = CompletableFuture.runAsync(
                        () -> {
                            reload("tokens only if their lines are unchanged", () -> guard.reload(tokenFile()));
                            tls.ifPresent(pair -> reload("certificate", pair::load));
                        },
                        files);
            } else if (++checksInReload > Health.PATIENCE_CHECKS) {
                throw CliException.failure(
                        "the gateway can no longer serve: its disk hangs, so it cannot see revoked tokens");
            }
        }
        throw CliException.failure("the gateway can no longer serve: " + failure.get());
    }

    private void reload(String secret, Reload files) {
        try {
            files.run();
            warnings.remove(secret);
        } catch (IOException | ConfigException e) {
            String why = e instanceof IOException io ? PrivateFiles.explain(io) : e.getMessage();
            if (!why.equals(warnings.put(secret, why))) {
                // No constant: a program may choose its log's level after it has made its commands.
                LoggerFactory.getLogger(GatewayOptions.class)
                        .warn("The gateway keeps its earlier {}: {}", secret, LogText.of(why));
            }
        }
    }

    /** Closing the client frees its session. */
    private void stop(Server server, BftClient client) {
        if (!drain.isZero() && !isCtrlC()) {
            server.drain(drain);
        }
        server.close();
        client.close();
    }

    /** Java has no supported API for signals, but the thread that waits for the shutdown hooks is named after its signal. */
    private static boolean isCtrlC() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("SIGINT handler"));
    }

    private void print(String text) {
        spec.commandLine().getOut().println(text);
        spec.commandLine().getOut().flush();
    }

    private Path tokenFile() {
        return tokenFile == null ? key.path().resolve("gateway.token") : tokenFile;
    }

    private Optional<Tls> tls() throws IOException {
        if (certificate == null && privateKey == null) {
            return Optional.empty();
        } else if (certificate == null || privateKey == null) {
            throw CliException.mistake("give both --tls-cert and --tls-key");
        }
        return Optional.of(new Tls(certificate, privateKey));
    }
}
