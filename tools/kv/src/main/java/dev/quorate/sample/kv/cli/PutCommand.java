package dev.quorate.sample.kv.cli;

import dev.quorate.crypto.Bytes;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code kv put}. */
@Command(name = "put", description = "Set the value of a key.")
final class PutCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client;

    @Mixin
    private ReceiptOption receipt;

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    private String key;

    @Parameters(index = "2", arity = "0..1", paramLabel = "VALUE", description = NewValue.DESCRIPTION)
    private String value;

    @Mixin
    private NewValue newValue;

    @Override
    public Integer call() throws Exception {
        Bytes keyBytes = client.parse(key);
        Bytes valueBytes = newValue.get(value, client);
        receipt.call(client, kv -> kv.put(keyBytes, valueBytes));
        return 0;
    }
}
