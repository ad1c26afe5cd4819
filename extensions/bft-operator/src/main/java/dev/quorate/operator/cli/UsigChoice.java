package dev.quorate.operator.cli;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Protocol;
import dev.quorate.core.UsigConfig;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Which USIGs a new cluster gets.
 *
 * @param provider the name of a provider on the class path
 * @param settings what it is told
 */
public record UsigChoice(String provider, Map<String, String> settings) {
    /** The software USIG that demos and measurements choose. */
    public static final String ED25519 = "ed25519";

    private static final String COUNTER = "counter";
    private static final String LOG = "log";
    private static final List<String> COUNTERS = List.of(LOG, "synced", "volatile");
    /** Those in the replica's process, which keep their counter in its log if they are not told otherwise. */
    private static final List<String> SOFTWARE = List.of(ED25519, "hmac");

    public static final String COUNTER_DESCRIPTION =
            "Where ed25519 and hmac USIGs keep their counter: log (default; in the replica's log, requires"
                    + " --durability sync), synced (in a separate file, which each message waits for) or volatile (in"
                    + " memory: the replica rejoins after every stop, and the cluster is lost if more than f stop at once)."
                    + " With tpm: durable (default) or orderly (less wear, but a power failure loses the counter).";

    public static final String DESCRIPTION =
            "The USIG provider, which minbft requires: tpm, another on the class path, or one of the software USIGs ed25519, hmac and isolated, which tolerate only crashes.";

    /** The options of a throwaway cluster, which gets the software USIG if its protocol needs one. */
    public static Choices forDemo(Protocol protocol) {
        return choice(ED25519, null).addTo(Choices.of(protocol));
    }

    /** These options with this USIG. */
    public Choices addTo(Choices choices) {
        return choices.withUsig(provider, settings);
    }

    /** The one that the replicas of a cluster have. */
    public static UsigChoice of(UsigConfig usigs) {
        return new UsigChoice(usigs.provider(), usigs.settings());
    }

    /** The one that was chosen; {@code name} and {@code counter} are null if nobody said. */
    public static Optional<UsigChoice> of(Protocol protocol, String name, String counter) {
        if (protocol != Protocol.MINBFT) {
            if (name == null && counter == null) {
                return Optional.empty();
            }
            throw CliException.mistake(
                    "--usig and --counter require --protocol minbft; " + protocol.configName() + " needs no USIG");
        }
        if (name == null) {
            throw CliException.mistake(
                    "minbft needs --usig: tpm to tolerate Byzantine replicas, or the software USIG ed25519 to tolerate only crashes");
        }
        UsigChoice choice = choice(name, counter);
        choice.find();
        return Optional.of(choice);
    }

    private static UsigChoice choice(String name, String counter) {
        if (counter != null && SOFTWARE.contains(name) && !COUNTERS.contains(counter)) {
            throw CliException.mistake("--counter is '" + counter + "', but must be one of " + COUNTERS);
        }
        if (counter != null) {
            return new UsigChoice(name, Map.of(COUNTER, counter));
        }
        return new UsigChoice(name, SOFTWARE.contains(name) ? Map.of(COUNTER, LOG) : Map.of());
    }

    /** This choice with further settings, which replace those of the same name. */
    public UsigChoice with(Map<String, String> more) {
        Map<String, String> all = new TreeMap<>(settings);
        all.putAll(more);
        return new UsigChoice(provider, all);
    }

    /** Returns the context of a replica's USIG in a cluster directory. */
    public UsigContext contextIn(ClusterFolder folder, ClusterConfig config, int replica) {
        return new UsigContext(folder.usigDirectory(replica), settings).forReplica(config.clusterId(), replica);
    }

    /** Deletes a USIG: first what its provider keeps elsewhere, then its directory. Returns the provider's report. */
    public List<String> remove(UsigContext context) throws IOException {
        List<String> removed = List.of();
        try {
            removed = find().remove(context);
        } catch (UsigStateException e) {
            if (e.reason() != UsigStateException.Reason.NOT_INITIALISED) {
                throw e;
            }
        }
        if (PrivateFiles.exists(context.directory())) {
            for (Path file : PrivateFiles.list(context.directory())) { // The directory may be a link.
                Scratch.deleteTree(file);
            }
            Files.delete(context.directory());
        }
        return removed;
    }

    /** See {@link UsigProvider#describe}. */
    public List<String> describe(Path directory) throws IOException {
        try {
            return find().describe(new UsigContext(directory, settings)).stream()
                    .map(Text::escape)
                    .toList();
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
    }

    /** Whether a replica's store has to be synced for its counter. */
    public boolean needsSyncedStore() {
        return LOG.equals(settings.get(COUNTER));
    }

    /**
     * Throws if each USIG of this kind is in a device of its own replica's machine, so that a command cannot make it in passing.
     *
     * @param instead the right way, as a sentence
     */
    public void requireNoDevice(String instead) {
        if (find().enrolment().isPresent()) {
            throw CliException.mistake("nothing has been changed: each replica creates its " + provider
                    + " USIG on its own machine. " + instead);
        }
    }

    /** The provider of that name. */
    public UsigProvider find() {
        try {
            return UsigProvider.named(provider);
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
    }
}
