package dev.quorate.operator.data;

import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code get}. */
@Command(
        name = "get",
        description = {
            "Print one value of a stored collection as JSON.",
            "The client must be allowed to watch these keys, or from level 9 to take backups.",
            "The exit code is 3 if the key is absent."
        })
public final class GetCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

    @Parameters(
            index = "1",
            paramLabel = "COLLECTION",
            description = "A stored collection, as in Ledger.accounts or accounts.")
    private String name;

    @Parameters(index = "2", paramLabel = "KEY", description = "The key as JSON, but without quotes around a string.")
    private String wanted;

    @Override
    public Integer call() throws IOException, InterruptedException {
        LiveCollection<?, ?> collection = new LiveCollection<>(Members.collection(spec, name));
        if (collection.print(spec, key, collection.only(wanted), 1, /* showsKeys= */ false) == 0) {
            throw CliException.notThere("the key is absent");
        }
        return 0;
    }
}
