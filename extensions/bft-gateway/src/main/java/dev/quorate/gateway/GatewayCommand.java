package dev.quorate.gateway;

import dev.quorate.gateway.api.Api;
import dev.quorate.gateway.http.GatewayOptions;
import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The {@code gateway} command, which serves replicated interfaces over HTTP and JSON. Add it to the operator commands, or to any
 * program with picocli:
 *
 * <pre>{@code
 * OperatorCommand.execute("seats", Server::service, List.of(new GatewayCommand(Seats.class)), args);
 * }</pre>
 */
@Command(
        name = "gateway",
        description = {"Expose the service over HTTP and JSON, until Ctrl-C.", GatewayOptions.TRUST})
public final class GatewayCommand implements Callable<Integer> {
    private final List<Class<?>> interfaces;

    @Mixin
    private GatewayOptions options;

    /**
     * Creates the command.
     *
     * @param interfaces the interfaces of the service's objects. Compile them with {@code -parameters}, or their parameters
     *     are named {@code arg0} and so on
     */
    public GatewayCommand(Class<?>... interfaces) {
        this.interfaces = List.of(interfaces);
    }

    /** Serves until the process ends or the thread is interrupted. Called by picocli. */
    @Override
    public Integer call() throws IOException {
        try {
            return options.serve(() -> interfaces.stream().map(Api::of).toList());
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
    }
}
