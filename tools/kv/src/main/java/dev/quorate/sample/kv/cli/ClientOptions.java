package dev.quorate.sample.kv.cli;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.ReadSource;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.WrongAnswers;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.shared.Connections;
import dev.quorate.sample.kv.cli.shared.KvProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** What all commands that use the store as a client have in common. */
final class ClientOptions {
    static final String DEFAULT_TIMEOUT = "10";
    private static final Duration GRACE = Duration.ofSeconds(1);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

    @Option(
            names = {"--timeout", "--wait"},
            paramLabel = "SECONDS",
            defaultValue = DEFAULT_TIMEOUT,
            converter = Seconds.class,
            description = "How long to wait for a result (default: ${DEFAULT-VALUE}).")
    private Duration timeout;

    @Option(names = "--hex", description = "Read and print keys and values in hexadecimal.")
    private boolean hex;

    /** What a command does with its connection. */
    @FunctionalInterface
    interface Use<T> {
        T with(KvClient kv) throws InterruptedException;
    }

    /** Connects if need be, and has one thing done. */
    <T> T call(Function<KvClient, CompletableFuture<T>> operation) throws IOException, InterruptedException {
        return use(kv -> await(operation.apply(kv)));
    }

    /** Like {@link #call}, for a local read. Its timeout is not that of a missing quorum. */
    <T> T readFrom(ReadSource source, Function<KvClient, CompletableFuture<T>> read)
            throws IOException, InterruptedException {
        return use(kv -> {
            try {
                return await(read.apply(new KvClient(source.open(kv.bft()))));
            } catch (InvocationException e) {
                throw e.reason() == InvocationException.Reason.TIMEOUT ? CliException.failure(e.getMessage()) : e;
            }
        });
    }

    /** The client gives up by itself after the timeout, and then knows more about why. */
    <T> T await(CompletableFuture<T> result) throws InterruptedException {
        return KvClient.await(result, timeout.plus(GRACE));
    }

    /** Connects if need be, for as long as {@code work} takes. */
    <T> T use(Use<T> work) throws IOException, InterruptedException {
        ClusterConfig config = Connections.withTimeout(key.config(spec), timeout);
        try (ClientKey.Lease client = key.lease(config)) {
            T result = work.with(new KvClient(client.bft()));
            if (!client.isShared()) { // Whoever shares it warns only once.
                new WrongAnswers().warn(spec, client.bft());
            }
            return result;
        } catch (InvocationException e) {
            throw e.reason() == InvocationException.Reason.TIMEOUT ? noQuorum(e) : explained(e);
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
    }

    /** Exit code 1 alone does not tell a refusal from an unknown outcome. */
    static RuntimeException explained(InvocationException failure) {
        return failure.fate() == InvocationException.Fate.UNKNOWN
                ? CliException.failure(
                        failure.getMessage() + ". A write may have taken effect: read before you repeat it")
                : failure;
    }

    private CliException noQuorum(InvocationException failure) {
        return CliException.failure(
                Connections.noResult(timeout, failure) + ". A write may still take effect; check with: "
                        + KvProgram.COMMAND + " status " + Text.quote(key.path()));
    }

    /** A key or a value as it was typed. */
    Bytes parse(String text) {
        if (hex) {
            try {
                return Bytes.fromHex(text);
            } catch (IllegalArgumentException e) {
                throw CliException.mistake("'" + text + "' is not hexadecimal (an even number of 0-9, a-f)", e);
            }
        }
        if (text.indexOf('\uFFFD') >= 0) {
            throw CliException.mistake(
                    "an argument has the character U+FFFD, or is not valid text in this locale; give its bytes with --hex");
        }
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    boolean isHex() {
        return hex;
    }

    /** A key or a value on one line, among others. */
    String show(Bytes bytes) {
        return hex ? bytes.toHex() : Text.escape(bytes);
    }
}
