package dev.quorate.operator.cli;

import dev.quorate.core.BftClient;
import dev.quorate.core.ConfigException;
import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyRange;
import dev.quorate.crypto.Bytes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Option;

/** The option {@code --read-from}. */
public final class ReadSource {
    @Option(
            names = "--read-from",
            paramLabel = "REPLICA",
            description =
                    "Send reads to this replica alone, and trust it. They need no quorum, but may see an old state.")
    private Integer number;

    public boolean isChosen() {
        return number != null;
    }

    public int number() {
        return number;
    }

    /** Returns the view that reads from the chosen replica, unless its key is not the pinned one. */
    public BftClient open(BftClient client) {
        try {
            return client.readingFrom(number);
        } catch (IllegalArgumentException | ConfigException e) {
            // The cluster.yaml may be outdated. Any one replica that answers has brought the client up to date.
            client.inspect()
                    .values()
                    .forEach(answer -> answer.handle((status, thrown) -> status).join());
        }
        try {
            return client.readingFrom(number);
        } catch (IllegalArgumentException | ConfigException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
    }

    /** Completes with the reason why a view cannot read, or empty if it can. A service's refusal shows that its replica answers. */
    public static CompletableFuture<Optional<String>> probe(BftClient view) {
        return view.watch(KeyRange.withPrefix(Bytes.EMPTY)).handle((position, thrown) -> {
            Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            boolean isOfService = failure instanceof InvocationException e
                    && e.reason() == InvocationException.Reason.REFUSED
                    && !(e.getCause() instanceof ConfigException);
            return failure == null || isOfService
                    ? Optional.empty()
                    : Optional.of(String.valueOf(failure.getMessage()));
        });
    }
}
