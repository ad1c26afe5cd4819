package dev.quorate.sample.kv.cli;

import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ReadSource;
import dev.quorate.sample.kv.KvResult;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv get}. */
@Command(
        name = "get",
        description = {
            "Print the value of a key, as raw bytes followed by a newline, or in hexadecimal with --hex.",
            "The exit code is 3 if the key is absent."
        })
final class GetCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client;

    @Mixin
    private ReceiptOption receipt;

    @Mixin
    private ProofOptions proof;

    @Mixin
    private ReadSource source;

    @Option(names = "--raw", description = "Omit the newline.")
    private boolean raw;

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    private String key;

    @Override
    public Integer call() throws Exception {
        if (proof.isWanted() && receipt.isWanted()) {
            throw CliException.mistake("choose either --proof or --receipt");
        } else if (source.isChosen() && (proof.isWanted() || receipt.isWanted())) {
            throw CliException.mistake("one replica cannot give a proof or a receipt: omit --read-from");
        }
        Bytes keyBytes = client.parse(key);
        Optional<Bytes> value = proof.isWanted()
                ? proof.fetch(client, kv -> kv.proveGet(keyBytes)).entries().stream()
                        .map(KvResult.Entry::value)
                        .findFirst()
                : source.isChosen()
                        ? client.readFrom(source, kv -> kv.get(keyBytes))
                        : receipt.call(client, kv -> kv.get(keyBytes));
        if (value.isEmpty()) {
            throw CliException.notThere("there is no key " + key);
        }
        if (client.isHex()) {
            System.out.println(value.get().toHex());
        } else {
            System.out.writeBytes(value.get().toArray());
            if (!raw) {
                System.out.println();
            }
        }
        System.out.flush();
        return 0;
    }
}
