package dev.quorate.sample.kv.cli;

import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import dev.quorate.sample.kv.KvClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option with which a command of one call gets a receipt. */
final class ReceiptOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--receipt",
            paramLabel = "FILE",
            description = "Write a receipt of the call to this new file, as text, for 'kv check-receipt'; - prints it.")
    private Path file;

    boolean isWanted() {
        return file != null;
    }

    /** Makes the call. A refused call has a receipt, too. */
    <T> T call(ClientOptions client, Function<KvClient, CompletableFuture<T>> operation)
            throws IOException, InterruptedException {
        if (file == null) {
            return client.call(operation);
        }
        // Unlike a proof, a receipt cannot be fetched again. So none is overwritten.
        if (!isPrinted()
                && (Files.exists(file)
                        || !Files.isDirectory(file.toAbsolutePath().getParent()))) {
            throw CliException.mistake(
                    "cannot write " + Text.quote(file) + ": name a new file in an existing directory");
        }
        AtomicReference<Receipt> receipt = new AtomicReference<>();
        try {
            return client.call(kv -> operation.apply(new KvClient(Receipt.collecting(kv.bft(), receipt::set))));
        } finally {
            Optional.ofNullable(receipt.get()).map(Receipt::toText).ifPresent(this::write);
        }
    }

    private boolean isPrinted() {
        return file.toString().equals("-");
    }

    private void write(String text) {
        try {
            if (isPrinted()) {
                spec.commandLine().getOut().append(text).flush();
            } else {
                Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
            }
        } catch (IOException e) {
            spec.commandLine().getOut().append(text).flush();
            throw CliException.failure(
                    "the call was answered, but its receipt could only be printed: " + PrivateFiles.explain(e), e);
        }
    }
}
