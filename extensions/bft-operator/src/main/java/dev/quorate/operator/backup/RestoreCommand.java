package dev.quorate.operator.backup;

import dev.quorate.core.Card;
import dev.quorate.core.ChangedResultsException;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.Founding;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Restore;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.DurableWrite;
import dev.quorate.crypto.PrivateFiles;
import dev.quorate.crypto.PublicKey;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.FingerprintArgument;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.operator.found.InitCommand;
import dev.quorate.operator.usig.Enrolments;
import dev.quorate.operator.usig.UsigClaim;
import java.io.IOException;
import java.io.PrintWriter;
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
            "Found a new cluster from backups, when more than f replicas have lost their stores.",
            "With --cards, each party runs this at home, and all get the same fingerprint.",
            "Without, the folder of --from must have all keys, which is for trying things out."
        })
public final class RestoreCommand implements Callable<Integer> {
    private static final String SETTINGS = ".properties";

    private final Optional<Supplier<? extends ReplicatedService>> service;

    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "The new cluster's folder: that of your new card, or a new one.")
    private Path path;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "FILE", description = "The backups. They are merged.")
    private List<Path> files;

    @Option(
            names = "--from",
            paramLabel = "OLD",
            description =
                    "Your folder of the old cluster. Its cluster.yaml verifies the backups. Its service settings, and"
                            + " the keys that stay valid, are copied.")
    private Path from;

    @Option(
            names = "--backup-fingerprint",
            paramLabel = "FINGERPRINT",
            converter = FingerprintArgument.class,
            preprocessor = FingerprintArgument.Groups.class,
            description = "Verify the backups with their fingerprint instead.")
    private Fingerprint fingerprint;

    @Option(names = "--cards", arity = "1..*", paramLabel = "CARD", description = "The cards of all parties.")
    private List<Path> cards = List.of();

    @Option(
            names = "--threshold",
            paramLabel = "M",
            description = "How many of the cards' administrators have to sign a change (default: more than half).")
    private Integer threshold;

    @Option(
            names = "--replace-client",
            paramLabel = "ID=NAME",
            description = "The client on NAME's card takes over the id of an old client, and all that it owns.")
    private Map<Integer, String> successors = new TreeMap<>();

    @Option(names = "--up-to", paramLabel = "POSITION", description = "Give up the batches after this position.")
    private Long upTo;

    @Mixin
    private ChangesOption consent;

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
        Progress progress = new Progress(spec);
        try {
            Restore restore = fingerprint == null
                    ? Restore.of(files, old.orElseThrow(), progress.throttled())
                    : Restore.of(files, fingerprint, progress.throttled());
            Optional.ofNullable(upTo).map(SequenceNumber::new).ifPresent(restore::upTo);
            restore.acceptChanges(consent.accepted());
            successors.forEach((id, name) -> restore.replaceClient(new ClientId(id), clientKey(loaded, name)));
            if (loaded.isEmpty()) {
                restore.oldConfig()
                        .usig()
                        .map(UsigChoice::of)
                        .ifPresent(usig -> usig.requireNoDevice("Run 'card --protocol minbft --usig " + usig.provider()
                                + "' on each, and restore with --cards"));
            }
            UsigClaim.requireOwnDevices(UsigClaim.of(loaded));
            copySettings(restore);
            Restore.Outcome outcome = loaded.isEmpty()
                    ? restore.withKeysOf(old.orElseThrow(), path, service())
                    : restore.withCards(founding(loaded), path, old, service());
            progress.end();
            explain(outcome, restore.oldConfig(), loaded);
            InitCommand.warnIfNoFaultIsTolerated(spec, outcome.config());
            return 0;
        } catch (ChangedResultsException e) {
            progress.end();
            ChangesOption.list(e.changes(), spec.commandLine().getOut());
            throw ChangesOption.missing(e.changes());
        } finally {
            progress.end();
        }
    }

    private void requireOptions() throws IOException {
        if (from == null && (fingerprint == null || cards.isEmpty())) {
            throw CliException.mistake("name your folder of the old cluster with --from. If you have none, give"
                    + " --backup-fingerprint and --cards");
        } else if (cards.isEmpty() && (threshold != null || !successors.isEmpty())) {
            throw CliException.mistake("--threshold and --replace-client need --cards");
        } else if ((upTo != null && upTo < 0) || successors.keySet().stream().anyMatch(id -> id < 0)) {
            throw CliException.mistake("positions and client ids are never negative");
        } else if (Files.isRegularFile(path)) {
            throw CliException.mistake(path + " is a file; name the new folder first, and then the backups");
        } else if (from != null && Files.isRegularFile(from)) {
            throw CliException.mistake(from + " is a file; --from needs the folder with the old cluster.yaml");
        } else if (PrivateFiles.exists(new ClusterFolder(path).configFile())) {
            throw CliException.mistake(path + " holds a cluster already: restore into a new folder");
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
        Founding founding = Founding.of(loaded);
        return threshold == null ? founding : founding.threshold(threshold);
    }

    private ReplicatedService service() throws IOException {
        return service.isPresent()
                ? service.get().get()
                : Program.of(spec).service(path).orElseThrow();
    }

    /** The old folder's settings come first, because a client's backup may have none. */
    private void copySettings(Restore restore) throws IOException {
        Files.createDirectories(path);
        SortedMap<String, Bytes> settings = from == null ? new TreeMap<>() : Fingerprint.settings(from);
        SortedMap<String, Bytes> present = Fingerprint.settings(path);
        for (Map.Entry<String, Bytes> file : (settings.isEmpty() ? restore.serviceFiles() : settings).entrySet()) {
            Path target = path.resolve(file.getKey());
            if (!present.getOrDefault(file.getKey(), file.getValue()).equals(file.getValue())) {
                throw CliException.mistake(target + " differs from the old cluster's file: delete it");
            } else if (file.getKey().toLowerCase(Locale.ROOT).endsWith(SETTINGS) && !PrivateFiles.exists(target)) {
                DurableWrite.FOLDER_FILE.replace(target, file.getValue().toArray());
            }
        }
    }

    private void explain(Restore.Outcome outcome, ClusterConfig old, List<Card> loaded) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        ClusterConfig config = outcome.config();
        out.printf(
                "Restored the data up to position %d into %s.%n",
                outcome.position().value(), path);
        if (!consent.accepted().isEmpty()) {
            out.printf("You have accepted other results at the positions %s.%n", consent.accepted());
        }
        if (upTo == null) {
            out.printf(
                    "It has every acknowledged write if the cluster last had %d replicas, and the backups were read from %d"
                            + " intact stores of these.%n",
                    old.n(), StoppedStores.storesNeeded(old));
        } else {
            out.printf("Later writes were given up, although they may have been acknowledged.%n");
        }
        out.printf(
                "The new cluster has %d %s replicas, and begins with %s after position %d.%n",
                config.n(),
                config.protocol().configName(),
                config.epoch(),
                config.epoch().begin().value());
        out.printf("Clients keep their keys and ids, and need the new cluster.yaml.%n");
        for (Card card : loaded) {
            card.key(Card.Role.CLIENT)
                    .flatMap(config::clientWithKey)
                    .ifPresent(id -> out.printf("  %s is client %d%n", card.name(), id.value()));
        }
        new Enrolments(path).report(spec, config);
        Fingerprint agreed = Fingerprint.of(config, path);
        out.printf("Fingerprint: %s%n", agreed);
        out.printf("Make sure that the old cluster never runs again. Then start:%n");
        String check = loaded.isEmpty() ? "" : " --fingerprint THE-ONE-THAT-THE-OTHER-PARTIES-GOT";
        for (int number : outcome.replicas()) {
            out.println("  "
                    + Program.of(spec)
                            .startCommand(path, number)
                            .map(command -> command + check)
                            .orElse("replica " + number));
        }
    }
}
