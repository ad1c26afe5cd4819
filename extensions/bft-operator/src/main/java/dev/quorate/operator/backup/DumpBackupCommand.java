package dev.quorate.operator.backup;

import dev.quorate.core.Backup;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.backup.BackupReader;
import dev.quorate.core.backup.Tails;
import dev.quorate.core.backup.Trust;
import dev.quorate.core.map.Node;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.objects.inspect.States;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.JsonText;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code dump-backup}. */
@Command(
        name = "dump-backup",
        description = {
            "Print the state in a backup as JSON Lines: the fields, collections and journal of"
                    + " replicated objects, or raw bytes for other services. Works offline, without a key.",
            "Each line is verified before it is printed."
                    + " The last one gives the position, and appears only if the file is intact."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the output is the backup's whole state",
            "2:invalid or doubtful backup, or invalid arguments",
            "4:the output is proven, but lacks the effects of later batches; or the backup has no state"
        })
public final class DumpBackupCommand implements Callable<Integer> {
    private static final int PIECE_BYTES = 48 << 10;

    @Spec
    private CommandSpec spec;

    @Mixin
    private TrustedBackup file;

    @Option(
            names = "--collection",
            paramLabel = "NAME",
            description = "Print only the entries of this stored collection, as in Ledger.accounts or accounts.")
    private String collection;

    @Override
    public Integer call() throws IOException {
        try {
            Backup backup = file.read(this::dump);
            long later = backup.position().value() - backup.checkpoint().value();
            print(Untyped.object("position", backup.checkpoint().value(), "laterBatches", later));
            if (later > 0) {
                Program.warn(
                        spec,
                        "the output lacks the effects of " + later
                                + " later batches. To see them, restore the backup, and back up that cluster");
            }
            return later > 0 || VerifyBackupCommand.lacksState(backup) ? VerifyBackupCommand.PARTLY_PROVEN : 0;
        } finally {
            spec.commandLine().getOut().flush();
        }
    }

    private Backup dump(InputStream in, Trust trust) throws IOException {
        BackupReader reader = new BackupReader(in, trust);
        if (!file.warnings().isEmpty()) {
            print(Map.of("warnings", file.warnings()));
        }
        States state = new States();
        Optional<StateImage> image = reader.readImage();
        if (image.isPresent()) {
            printFields(image.get(), state);
        }
        if (image.flatMap(StateImage::map).isPresent()) {
            Node.Preorder nodes = () -> {
                if (spec.commandLine().getOut().checkError() || System.out.checkError()) {
                    throw CliException.failure(OneLineErrors.INCOMPLETE);
                }
                return reader.nextNode().orElseThrow().content();
            };
            Node.parse(nodes.next())
                    .forEachEntry(nodes, (key, value) -> state.entry(key, value).ifPresent(this::printIfSelected));
        }
        if (collection != null && state.collections().stream().noneMatch(name -> Text.names(collection, name))) {
            throw CliException.mistake("the backup has no entries of '" + Text.escape(collection) + "', but of "
                    + Text.escape(state.collections().toString()));
        }
        return reader.finish(new Tails(trust));
    }

    private void printFields(StateImage image, States state) throws IOException {
        Optional<Map<String, Object>> fields = state.fields(new SnapshotReader(image.service()));
        if (fields.isPresent()) {
            fields.get().forEach((name, value) -> printIfSelected(Untyped.object("field", name, "value", value)));
            return;
        }
        InputStream in = image.service();
        for (byte[] piece = in.readNBytes(PIECE_BYTES); piece.length > 0; piece = in.readNBytes(PIECE_BYTES)) {
            printIfSelected(Map.of("snapshotBytes", piece));
        }
    }

    private void printIfSelected(Map<String, Object> line) {
        if (collection == null || (line.get("collection") instanceof String name && Text.names(collection, name))) {
            print(line);
        }
    }

    private void print(Map<String, Object> line) {
        PrintWriter out = spec.commandLine().getOut();
        JsonText.write(line, out);
        out.write('\n');
    }
}
