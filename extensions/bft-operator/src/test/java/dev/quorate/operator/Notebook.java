package dev.quorate.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.KeyedCalls;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.testing.LocalEffectsOnly;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** A service with three bugs, which a program of its own runs and operates. */
@LocalEffectsOnly
final class Notebook extends MapService {
    private static final Bytes OUTCOMES = Bytes.fromHex("ff");

    private final KeyedCalls keyed = new KeyedCalls(this, OUTCOMES);
    private final int flaw;

    /** @param flaw what {@code draw} returns and stores, which has to be the same at all replicas */
    Notebook(int flaw) {
        this.flaw = flaw;
    }

    /** With {@code DIR FLAW}, runs the folder's replica. */
    public static void main(String[] args) {
        System.exit(OperatorCommand.execute(
                "notebook", () -> new Notebook(Integer.parseInt(args[1])), List.of(), "replica", args[0], "--http=0"));
    }

    /** Runs an operator's command with the corrected service, and returns what it has printed. */
    static String run(int exitCode, Object... words) {
        StringWriter out = new StringWriter();
        CommandLine program = OneLineErrors.in(
                OperatorCommand.addTo(new CommandLine(CommandSpec.create().name("notebook")), () -> new Notebook(0)));
        program.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(out, true));
        int actual = program.execute(Stream.of(words)
                .flatMap(word -> word instanceof List<?> several ? several.stream() : Stream.of(word))
                .map(String::valueOf)
                .toArray(String[]::new));
        if (exitCode >= 0) {
            assertThat(actual).as("%s", out).isEqualTo(exitCode);
        }
        return out.toString();
    }

    static CompletableFuture<String> call(BftClient client, String operation) {
        return client.invoke(operation.getBytes(UTF_8)).thenApply(result -> new String(result, UTF_8));
    }

    @Override
    public byte[] execute(Operation operation) throws Exception {
        return keyed.execute(operation, super::execute);
    }

    /** Appends a line, and returns all lines. An empty operation only reads. */
    @Override
    protected byte[] execute(Operation operation, StateMap state) {
        String line = switch (operation.asString()) {
            case "overflow" -> String.valueOf(depth(0));
            case "loop" -> loop();
            case "draw" -> "drawn" + flaw;
            default -> operation.asString();
        };
        if (!line.isEmpty()) {
            state.put(
                    Bytes.wrap(ByteBuffer.allocate(Long.BYTES)
                            .putLong(keyed.withoutOutcomes(state).size())
                            .array()),
                    Bytes.wrap(line.getBytes(UTF_8)));
        }
        StringJoiner all = new StringJoiner(" ");
        state.range(Bytes.EMPTY, Optional.of(OUTCOMES))
                .forEach(entry -> all.add(new String(entry.value().toArray(), UTF_8)));
        return all.toString().getBytes(UTF_8);
    }

    private static int depth(int reached) {
        return reached < 0 ? 0 : 1 + depth(reached + 1);
    }

    private static String loop() {
        while (true) {
            LockSupport.park();
        }
    }

    @Override
    public Optional<String> methodOf(Operation operation) {
        return Optional.of(KeyedCalls.withoutKey(operation).asString());
    }

    @Override
    public int newestServiceVersion() {
        return 1;
    }

    @Override
    protected void migrateToVersion(int version, StateMap state) {
        state.put(Bytes.EMPTY, Bytes.wrap("migrated".getBytes(UTF_8)));
        if (flaw > 0) {
            throw new IllegalStateException("a flawed migration");
        }
    }
}
