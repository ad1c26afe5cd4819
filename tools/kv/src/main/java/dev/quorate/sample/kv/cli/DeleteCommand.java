package dev.quorate.sample.kv.cli;

import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code kv delete}. */
@Command(name = "delete", description = "Remove a key. The exit code is 3 if the key is absent.")
final class DeleteCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client;

    @Mixin
    private ReceiptOption receipt;

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    private String key;

    @Override
    public Integer call() throws Exception {
        Bytes keyBytes = client.parse(key);
        if (!receipt.call(client, kv -> kv.delete(keyBytes))) {
            throw CliException.notThere("there is no key " + key);
        }
        return 0;
    }
}
