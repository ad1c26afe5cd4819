package dev.quorate.gateway.http;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.gateway.api.Api;
import dev.quorate.gateway.api.Routes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.HttpAddress;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of a command that runs a gateway, whatever it serves. */
public final class GatewayOptions {
    public static final String TRUST =
            "Whoever has its token acts with your client's key, and has to trust its answers. Run it beside your own programs.";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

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
            description = "The token that callers need; made if it is missing (default: DIR/gateway.token).")
    private Path tokenFile;

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "The certificate chain for HTTPS, in PEM.")
    private Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "Its private key, in PEM as PKCS #8 without a password.")
    private Path privateKey;

    @Option(
            names = "--name",
            paramLabel = "HOST",
            description = "A further host name by which callers reach it. May be repeated.")
    private List<String> names = new ArrayList<>();

    /** Serves until the process ends or the thread is interrupted. Calls that are under way then get their answers. */
    public int serve(List<Api> apis) throws IOException {
        ClusterConfig config = key.config(spec);
        Optional<SslContext> tls = tls();
        Path token = tokenFile == null ? key.path().resolve("gateway.token") : tokenFile;
        Guard guard = new Guard(
                Guard.token(token),
                Stream.concat(names.stream(), Stream.of(address.getHostString()))
                        .toList());
        try (BftClient client = key.connect(config);
                Server server =
                        new Server(address, tls, new Routes(client, apis), guard, Capacity.of(config.limits()))) {
            Runtime.getRuntime().addShutdownHook(new Thread(server::close));
            String url = HttpAddress.url(server.address()).replaceFirst("^http", tls.isPresent() ? "https" : "http");
            spec.commandLine()
                    .getOut()
                    .println("The gateway listens at " + url + " with the token in " + token
                            + ". Its description is at " + Routes.DESCRIPTION);
            spec.commandLine().getOut().flush();
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return 0;
    }

    private Optional<SslContext> tls() {
        if (certificate == null && privateKey == null) {
            return Optional.empty();
        } else if (certificate == null || privateKey == null) {
            throw CliException.mistake("give both --tls-cert and --tls-key");
        }
        try {
            return Optional.of(SslContextBuilder.forServer(certificate.toFile(), privateKey.toFile())
                    .build());
        } catch (IOException | IllegalArgumentException e) {
            throw CliException.mistake(
                    e.getMessage()
                            + ". Give files in PEM, and the key as PKCS #8 without a password: openssl pkcs8 -topk8 -nocrypt converts it",
                    e);
        }
    }
}
