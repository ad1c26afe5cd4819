package dev.quorate.sample.kv.cli;

import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv cas}. */
@Command(
        name = "cas",
        description = {
            "Compare and set: update a key only if it has the expected value.",
            "If the comparison fails, nothing changes, and the exit code is 3."
        })
final class CasCommand implements Callable<Integer> {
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

    @ArgGroup(multiplicity = "1")
    private Condition condition;

    /** Exactly one of these. */
    static final class Condition {
        @Option(names = "--expect", paramLabel = "VALUE", required = true, description = "Require this current value.")
        private String expected;

        @Option(names = "--expect-absent", required = true, description = "Require the key to be absent.")
        private boolean absent;
    }

    @Override
    public Integer call() throws Exception {
        Bytes keyBytes = client.parse(key);
        Bytes update = newValue.get(value, client);
        Optional<Bytes> expected = condition.absent ? Optional.empty() : Optional.of(client.parse(condition.expected));
        if (!receipt.call(client, kv -> kv.compareAndSet(keyBytes, expected, update))) {
            throw CliException.notThere(
                    condition.absent
                            ? "not set: there is a key " + key + " already"
                            : "not set: key " + key + " does not have the expected value");
        }
        return 0;
    }
}
