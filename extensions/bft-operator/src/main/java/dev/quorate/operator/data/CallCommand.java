package dev.quorate.operator.data;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.objects.call.RemoteMethod;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.Pipes;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.json.Json;
import dev.quorate.operator.json.JsonMethod;
import dev.quorate.operator.json.Mapping;
import dev.quorate.operator.json.Mappings;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code call}. */
@Command(
        name = "call",
        sortOptions = false,
        description = {
            "Call a method of the service, and print its result as JSON.",
            "If the method throws a declared exception, that is printed instead, and the exit code is 3."
        })
public final class CallCommand implements Callable<Integer> {
    private static final int MAX_INPUT_BYTES = 16 << 20;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

    @Parameters(index = "1", paramLabel = "METHOD", description = "A method, as in Ledger.deposit or deposit.")
    private String name;

    @Parameters(
            index = "2",
            arity = "0..1",
            defaultValue = "{}",
            paramLabel = "JSON",
            description = "An object with a member for each parameter, or - to read it from standard input.")
    private String json;

    @Option(
            names = "--key",
            paramLabel = "TEXT",
            description =
                    "An idempotency key. Only the first call with it runs, and a repeated command gets that call's result.")
    private String idempotencyKey;

    @Override
    public Integer call() throws Exception {
        JsonMethod method = Members.method(spec, name);
        RemoteMethod remote = method.remote();
        Mappings mappings = new Mappings();
        Mapping result = mappings.of(method.result());
        byte[] operation;
        Optional<CallKey> once;
        try {
            JsonNode given = json.equals("-") ? Json.read(Pipes.read(Path.of(json), MAX_INPUT_BYTES)) : Json.read(json);
            operation = remote.encode(
                    (Object[]) mappings.object(method.parameters()).read(given));
            once = Optional.ofNullable(idempotencyKey).map(CallKey::new);
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(Text.escape(e.getMessage()), e);
        }

        byte[] answer;
        try (BftClient client = key.connect(key.config(spec))) {
            BftClient keyed = once.map(own -> own.on(client)).orElse(client);
            answer = Blocking.get(() -> remote.isReadOnly() ? client.read(operation) : keyed.invoke(operation));
        }
        try {
            Object value = remote.decode(answer);
            print(out -> result.write(value, out));
            return 0;
        } catch (Exception e) {
            if (!remote.hasThrown(answer)) {
                throw CliException.failure(
                        "the call has run, but this program cannot read its result: " + e.getMessage(), e);
            } else if (!remote.exceptions().containsKey(e.getClass())) {
                throw e;
            }
            print(out -> mappings.exceptions(remote.exceptions()).write(e, out));
            throw CliException.notThere("the call has changed nothing, and thrown " + Text.escape(e.toString()));
        }
    }

    private void print(Json.Content content) {
        spec.commandLine().getOut().println(Json.ascii(content));
    }
}
