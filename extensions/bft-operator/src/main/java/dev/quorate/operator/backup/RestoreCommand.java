package dev.quorate.operator.backup;

import dev.quorate.core.Card;
import dev.quorate.core.ChangedResultsException;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.Founding;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Restore;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.backup.BackupStream;
import dev.quorate.core.backup.SettingsFiles;
import dev.quorate.core.backup.StoreBackup;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.FingerprintArgument;
import dev.quorate.operator.cli.ForceOption;
import dev.quorate.operator.cli.Pipes;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.operator.inspect.StrictOption;
import dev.quorate.operator.usig.Enrolments;
import dev.quorate.operator.usig.UsigClaim;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code restore}. */
@Command(
        name = "restore",
        description = {
            "Create a new cluster from backups, for disaster recovery after more than f replicas have lost their stores.",
            "With --cards, each party runs this on its own machine, and all get the same cluster fingerprint.",
            "Without --cards, the --from directory must hold all keys, as in a trial cluster."
        })
public final class RestoreCommand implements Callable<Integer> {
    private static final String SETTINGS = ".properties";

    private final Optional<Supplier<? extends ReplicatedService>> service;

    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "The new cluster directory: the one with your new card, or a new one.")
    private Path path;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "FILE",
            description = "The backups to merge; - is standard input.")
    private List<Path> files;

    @Option(
            names = "--from",
            paramLabel = "OLD",
            description = "Your old cluster directory. Its cluster.yaml verifies the backups,"
                    + " and its service settings and the keys that stay valid are copied.")
    private Path from;

    @Option(
            names = "--backup-fingerprint",
            paramLabel = "FINGERPRINT",
            converter = FingerprintArgument.class,
            preprocessor = FingerprintArgument.Groups.class,
            description = "Verify the backups against this cluster fingerprint instead.")
    private Fingerprint fingerprint;

    @Option(
            names = "--revive-revoked-keys",
            description = "Restore without --from, if every copy of the old cluster.yaml is lost. Client keys that were"
                    + " revoked or rotated after the backups become valid again.")
    private boolean revivesKeys;

    @Option(names = "--cards", arity = "1..*", paramLabel = "CARD", description = "The cards of all parties.")
    private List<Path> cards = List.of();

    @Option(
            names = "--threshold",
            paramLabel = "M",
            description = "How many of the cards' administrators must sign a reconfiguration (default: a majority).")
    private Integer threshold;

    @Option(
            names = "--replace-client",
            paramLabel = "ID=NAME",
            description =
                    "Let the client on NAME's card take over an old client's id, and everything it owns. Repeatable.")
    private Map<Integer, String> successors = new TreeMap<>();

    @Option(names = "--up-to", paramLabel = "POSITION", description = "Discard the batches after this position.")
    private Long upTo;

    @Mixin
    private ChangesOption consent;

    @Mixin
    private StrictOption strict;

    @Mixin
    private ForceOption force;

    /** Takes the service from the {@link Program}. */
    public RestoreCommand() {
        this.service = Optional.empty();
    }

    public RestoreCommand(Supplier<? extends ReplicatedService> service) {
        this.service = Optional.of(service);
    }

    @Override
    public Integer call() throws IOException {
        requireOptions();
        Optional<ClusterFolder> old = Optional.ofNullable(from).map(ClusterFolder::new);
        List<Card> loaded = new ArrayList<>();
        for (Path card : cards) {
            loaded.add(Card.load(card));
        }
        if (old.isPresent()) {
            old.get().config(); // Throws before a wrong directory becomes the model of a new one.
            PrivateFiles.createFolderLike(path, from);
        } else if (!Files.isDirectory(path)) {
            throw CliException.mistake(
                    "there is no directory " + path + ": name the directory in which you created your card");
        }
        Progress progress = new Progress(spec);
        try (Pipes pipes = new Pipes(path)) {
            Restore restore = read(pipes, old, progress);

            if (revivesKeys) {
                restore.reviveRevokedKeys();
            }
            restore.acceptChanges(consent.accepted());
            restore.acceptDoubts(strict.refusingOrWarning(spec.commandLine().getOut()));
            successors.forEach((id, name) -> restore.replaceClient(new ClientId(id), clientKey(loaded, name)));
            if (loaded.isEmpty()) {
                restore.oldConfig()
                        .usig()
                        .map(UsigChoice::of)
                        .ifPresent(usig -> usig.requireNoDevice("Run 'card --protocol minbft --usig " + usig.provider()
                                + "' on each, and restore with --cards"));
            }
            UsigClaim.requireOwnDevices(UsigClaim.of(loaded));
            if (!loaded.isEmpty()) {
                // Only the members of this draft matter. The cluster gets the versions of its backup.
                Founding draft = founding(loaded).allowNoFaultTolerance().versions(Versions.newest(0));
                new Enrolments(path).require(spec, draft.config(path), force.isSet());
            }
            copySettings(restore);
            Restore.Outcome outcome = loaded.isEmpty()
                    ? restore.withKeysOf(old.orElseThrow(), path, service())
                    : restore.withCards(founding(loaded), path, old, service());
            progress.end();
            new SettingsFiles(path).record();
            ChangesOption.listUnrecorded(
                    restore.unrecorded(), spec.commandLine().getOut());
            new RestoreReport(spec, path, old, loaded).print(restore, outcome, upTo != null, consent.accepted());

            return 0;
        } catch (ChangedResultsException e) {
            progress.end();
            ChangesOption.list(e.changes(), spec.commandLine().getOut());
            throw ChangesOption.missing(e.changes());
        } finally {
            progress.end();
        }
    }

    private Restore read(Pipes pipes, Optional<ClusterFolder> old, Progress progress) throws IOException {
        List<Path> backups = new ArrayList<>(pipes.asFiles(files));
        Restore restore = merge(backups, old, progress);
        if (upTo != null && upTo < restore.checkpoint().value() && old.isPresent()) {
            Optional<Path> earlier = earlierState(old.get(), restore, pipes, progress);
            if (earlier.isPresent()) {
                backups.add(earlier.get());
                return merge(backups, old, progress);
            }
        }
        return restore;
    }

    private Restore merge(List<Path> backups, Optional<ClusterFolder> old, Progress progress) throws IOException {
        Restore restore = fingerprint == null
                ? Restore.of(backups, old.orElseThrow(), progress.throttled())
                : Restore.of(backups, fingerprint, progress.throttled());
        return upTo == null ? restore : restore.upTo(new SequenceNumber(upTo));
    }

    /** Reads the old directory's stores as {@code backup --stores --up-to} does; empty if it has none. */
    private Optional<Path> earlierState(ClusterFolder old, Restore restore, Pipes pipes, Progress progress)
            throws IOException {
        List<Integer> stores = StoppedStores.present(old);
        if (stores.isEmpty()) {
            return Optional.empty();
        }
        progress.end();
        spec.commandLine()
                .getOut()
                .println("The backups begin after position " + upTo + ", so the stores in " + Text.quote(from)
                        + " are read for an earlier state.");
        Path file = pipes.newFile("earlier-state");
        try (OutputStream out = Files.newOutputStream(file)) {
            StoreBackup.write(
                    old,
                    stores,
                    List.of(),
                    restore.serviceFilesInBackups(),
                    Optional.of(new SequenceNumber(upTo)),
                    new BackupStream(out),
                    progress.throttled());
        }
        return Optional.of(file);
    }

    private void requireOptions() throws IOException {
        if (from == null && (fingerprint == null || cards.isEmpty() || !revivesKeys)) {
            throw CliException.mistake(
                    "name your directory of the old cluster with --from, because only that knows which keys were revoked."
                            + " If all copies are lost, give --backup-fingerprint, --cards and --revive-revoked-keys");
        } else if (from != null && revivesKeys) {
            throw CliException.mistake("--revive-revoked-keys is only for a restore without --from");
        } else if (cards.isEmpty() && (threshold != null || !successors.isEmpty())) {
            throw CliException.mistake("--threshold and --replace-client need --cards");
        } else if ((upTo != null && upTo < 0) || successors.keySet().stream().anyMatch(id -> id < 0)) {
            throw CliException.mistake("positions and client ids must not be negative");
        } else if (Files.isRegularFile(path)) {
            throw CliException.mistake(path + " is a file; name the new directory first, and then the backups");
        } else if (from != null && Files.isRegularFile(from)) {
            throw CliException.mistake(from + " is a file; --from needs the directory with the old cluster.yaml");
        } else if (PrivateFiles.exists(new ClusterFolder(path).configFile())) {
            throw CliException.mistake(path + " already holds a cluster: restore into a new directory");
        } else if (service.isEmpty()
                && Program.of(spec).service(from == null ? path : from).isEmpty()) {
            throw CliException.mistake(
                    "a restore executes operations, but this program has no service: add the commands to"
                            + " your own with OperatorCommand.addTo(program, service)");
        }
    }

    private static PublicKey clientKey(List<Card> cards, String name) {
        return cards.stream()
                .filter(card -> card.name().equals(name))
                .flatMap(card -> card.key(Card.Role.CLIENT).stream())
                .findFirst()
                .orElseThrow(() -> CliException.mistake("no card with a client has the name " + name));
    }

    private Founding founding(List<Card> loaded) {
        Founding founding = force.isSet() ? Founding.of(loaded).allowNoFaultTolerance() : Founding.of(loaded);
        return threshold == null ? founding : founding.threshold(threshold);
    }

    private ReplicatedService service() throws IOException {
        return service.isPresent()
                ? service.get().get()
                : Program.of(spec).service(path).orElseThrow();
    }

    /** The old directory's settings come first, because a client's backup may have none. */
    private void copySettings(Restore restore) throws IOException {
        SortedMap<String, Bytes> settings = new TreeMap<>(restore.serviceFiles());
        if (from != null) {
            SettingsFiles old = new SettingsFiles(from);
            SortedMap<String, Bytes> current = old.read();
            Map<String, Bytes> shared = new TreeMap<>(restore.serviceFilesInBackups());
            shared.entrySet()
                    .removeIf(file -> !current.getOrDefault(file.getKey(), file.getValue())
                            .equals(file.getValue()));
            settings.putAll(old.readCertain(Program.of(spec).settingsFiles(), shared.keySet()));
        }
        SortedMap<String, Bytes> present = Fingerprint.settings(path);
        for (Map.Entry<String, Bytes> file : settings.entrySet()) {
            Path target = path.resolve(file.getKey());
            if (!present.getOrDefault(file.getKey(), file.getValue()).equals(file.getValue())) {
                throw CliException.mistake(target + " differs from the old cluster's file: delete it");
            } else if (file.getKey().toLowerCase(Locale.ROOT).endsWith(SETTINGS) && !PrivateFiles.exists(target)) {
                DurableWrite.FOLDER_FILE.replace(target, file.getValue().toArray());
            }
        }
    }
}
