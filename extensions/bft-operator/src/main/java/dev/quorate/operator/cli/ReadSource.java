package dev.quorate.operator.cli;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyRange;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.DurableWrite;
import dev.quorate.crypto.PrivateFiles;
import dev.quorate.crypto.TextFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/**
 * The option {@code --read-from}. A removed replica's number may be reused, so a file in the directory pins the keys that the chosen
 * replica has had, as {@code known_hosts} does.
 */
public final class ReadSource {
    private static final int MAX_FILE_BYTES = 1 << 20;

    @Option(
            names = "--read-from",
            paramLabel = "REPLICA",
            description =
                    "Send reads to this replica alone, and trust it. They need no quorum, but may see an old state.")
    private Integer number;

    private final List<String> pinned = new ArrayList<>();
    private Path file;

    /** The key that the last probe has confirmed, if it is new. */
    private CompletableFuture<Optional<String>> confirmed = CompletableFuture.completedFuture(Optional.empty());

    public boolean isChosen() {
        return number != null;
    }

    /** Returns the view that reads from the chosen replica, unless its key is not the pinned one. */
    public BftClient open(BftClient client, Path directory) {
        ClusterConfig config = client.cluster();
        String key = keyIn(config).orElseThrow(() -> CliException.mistake("the cluster has no replica " + number));
        file = directory.resolve("trusted-replica-" + number + ".txt");
        load();
        if (pinned.isEmpty()) {
            pin(key);
        } else if (pinned.stream().noneMatch(line -> line.matches("[0-9a-f]{" + key.length() + "}"))) {
            throw CliException.mistake(file + " is damaged: it needs a line with the replica's key in hexadecimal."
                    + " Restore it, or delete it to trust the present replica " + number);
        } else if (!pinned.contains(key)) {
            throw CliException.mistake(
                    "replica " + number + " has another key than when you first read from it, and may"
                            + " belong to another party. If you still trust it, as after your own key rotation, delete "
                            + file);
        }
        BftClient view = client.readingFrom(number);
        // The client may have entered a later epoch since the key was checked.
        return keyIn(client.cluster()).equals(Optional.of(key)) ? view : open(client, directory);
    }

    /** Pins the replica's new key after a rotation, once the view has shown that it is still the same replica. Call it periodically. */
    public void follow(BftClient view) {
        if (confirmed.isDone()) {
            confirmed.join().ifPresent(this::pin);
            Optional<String> key = keyIn(view.cluster()).filter(current -> !pinned.contains(current));
            confirmed = key.isEmpty()
                    ? CompletableFuture.completedFuture(key)
                    : probe(view).thenApply(failure -> key.filter(any -> failure.isEmpty()));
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

    private Optional<String> keyIn(ClusterConfig config) {
        return config.replicaNumbered(number)
                .map(replica -> replica.key().encoded().toHex());
    }

    private void load() {
        pinned.clear();
        try {
            TextFiles.readPasted(file, MAX_FILE_BYTES)
                    .toLowerCase(Locale.ROOT)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .forEach(pinned::add);
        } catch (NoSuchFileException e) {
            // This is the first use.
        } catch (IOException e) {
            throw CliException.mistake(PrivateFiles.explain(e), e);
        }
    }

    private void pin(String key) {
        pinned.add(key);
        try {
            DurableWrite.FOLDER_FILE.replace(file, String.join("\n", pinned) + "\n");
        } catch (IOException e) {
            LoggerFactory.getLogger(ReadSource.class)
                    .warn(
                            "Cannot write {}, so a later start would trust any replica {}. Provide that file with this line: {}",
                            file,
                            number,
                            key);
        }
    }
}
