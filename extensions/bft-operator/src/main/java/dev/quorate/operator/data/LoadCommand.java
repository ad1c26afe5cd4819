package dev.quorate.operator.data;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.objects.Loader;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.load.Load;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.json.JsonMethod;
import dev.quorate.operator.json.JsonType;
import dev.quorate.operator.json.Mapping;
import dev.quorate.operator.json.Mappings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code load}. */
@Command(
        name = "load",
        sortOptions = false,
        description = {
            "Feed a method that takes a list from a file of JSON Lines, with one row in each line.",
            "It checks the whole file first, and then sends batches that leave room for other clients."
                    + " After any interruption, run the same command again: no row is lost or repeated."
        })
public final class LoadCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

    @Parameters(index = "1", paramLabel = "METHOD", description = "A method, as in Ledger.addAll or addAll.")
    private String name;

    @Parameters(index = "2", paramLabel = "FILE", description = "The rows.")
    private Path file;

    @Option(
            names = "--in-order",
            description = "Send one batch at a time. Use it if a row depends on an earlier one, or replaces it.")
    private boolean isOrdered;

    @Option(
            names = "--skip-refused",
            description = "Name each row that the service refuses, and go on. The exit code is then 3.")
    private boolean skipsRefused;

    @Option(
            names = "--progress",
            paramLabel = "FILE",
            description = "Where to record what has been sent (default: in DIR, named after METHOD and FILE).")
    private Path record;

    @Override
    public Integer call() throws IOException, InterruptedException {
        JsonMethod method = Members.method(spec, name);
        Load.Settings settings = settings(method);
        JsonType list = JsonType.of(method.parameters().values().iterator().next());
        Mapping mapping = new Mappings().of(list.arguments().getFirst().with(JsonType.Nullness.NON_NULL));
        ClusterConfig config = key.config(spec);
        Path progressFile = record != null
                ? record
                : key.path().resolve("load-" + method.remote().name() + "-" + file.getFileName() + ".progress");

        Progress progress = new Progress(spec);
        Consumer<String> report = progress.throttled();
        try (RowFile checked = new RowFile(file, mapping);
                RowFile rows = new RowFile(file, mapping);
                BftClient client = key.connect(config)) {
            String digest = checked.check(count -> report.accept("checked " + count + " rows"));
            if (checked.rows() == 0) {
                throw CliException.mistake(Text.quote(file) + " has no rows: check the command that wrote it");
            }
            long loaded = new Load(
                            client,
                            settings,
                            done -> report.accept("loaded " + done + " of " + checked.rows() + " rows"))
                    .run(rows, digest, progressFile);
            progress.end();
            spec.commandLine().getOut().println("loaded " + loaded + " of " + checked.rows() + " rows");
            return loaded < checked.rows() ? CliException.NOT_THERE : 0;
        } catch (Loader.RefusedRowException e) {
            throw CliException.failure(
                    describe(e) + ". Run the command again to retry that row, or add --skip-refused to leave it out",
                    e);
        } finally {
            progress.end();
        }
    }

    private Load.Settings settings(JsonMethod method) {
        try {
            return new Load.Settings(
                    method.remote(),
                    isOrdered,
                    skipsRefused ? Optional.of(e -> Program.warn(spec, describe(e))) : Optional.empty());
        } catch (UnfitException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
    }

    private String describe(Loader.RefusedRowException e) {
        return Text.quote(file) + ", line " + e.number() + ": "
                + Text.escape(
                        e.getCause() instanceof InvocationException refusal
                                ? refusal.getMessage()
                                : e.getCause().toString());
    }
}
