package dev.quorate.sample.kv.cli;

import dev.quorate.gateway.http.GatewayOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv gateway}. */
@Command(
        name = "gateway",
        description = {"Serve the store over HTTP and JSON, until Ctrl-C.", GatewayOptions.TRUST})
final class KvGatewayCommand implements Callable<Integer> {
    @Mixin
    private GatewayOptions options;

    @Override
    public Integer call() throws IOException {
        return options.serve(KvApi::all);
    }
}
