package dev.quorate.gateway;

import dev.quorate.gateway.api.Api;
import dev.quorate.gateway.http.GatewayOptions;
import dev.quorate.objects.inspect.Contents;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.KnownService;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The {@code gateway} command, which serves replicated interfaces over HTTP and JSON. Add it to the operator commands, or to any
 * program with picocli:
 *
 * <pre>{@code
 * OperatorCommand.execute("seats", Main::service, List.of(new GatewayCommand(Seats.class)), args);
 * }</pre>
 */
@Command(
        name = "gateway",
        description = {"Expose the service over HTTP and JSON, until Ctrl-C.", GatewayOptions.TRUST})
public final class GatewayCommand implements Callable<Integer> {
    private final List<Class<?>> interfaces;

    @Spec
    private CommandSpec spec;

    @Mixin
    private GatewayOptions options;

    /**
     * Creates the command.
     *
     * @param interfaces the interfaces of the service's objects, or interfaces that those extend, to serve only a part. Compile them
     *     with {@code -parameters}, or their parameters are named {@code arg0} and so on
     */
    public GatewayCommand(Class<?>... interfaces) {
        this.interfaces = List.of(interfaces);
    }

    /** Serves until the process ends or the thread is interrupted. Called by picocli. */
    @Override
    public Integer call() throws IOException {
        try {
            return options.serve(this::apis);
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
    }

    private List<Api> apis() {
        List<Class<?>> replicated =
                KnownService.ifAvailable(spec).map(Contents::interfaces).orElse(List.of());
        return interfaces.stream()
                .map(type -> Api.of(replicatedAs(type, replicated), type))
                .toList();
    }

    /** Calls name the interface with which an object is replicated. */
    private static Class<?> replicatedAs(Class<?> type, List<Class<?>> replicated) {
        List<Class<?>> extending = replicated.contains(type)
                ? List.of(type)
                : replicated.stream().filter(type::isAssignableFrom).toList();
        if (extending.size() > 1) {
            throw new IllegalArgumentException("several of the service's interfaces extend " + type.getSimpleName()
                    + ": give each its own interface for the part to serve");
        }
        return extending.isEmpty() ? type : extending.getFirst();
    }
}
