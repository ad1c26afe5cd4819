package dev.quorate.operator.cli;

import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.UsigConfig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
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
    /** A key of its own for each replica. */
    public static final String DEFAULT = "ed25519";

    private static final String COUNTER = "counter";
    private static final String LOG = "log";
    private static final List<String> COUNTERS = List.of(LOG, "synced", "volatile");
    /** Those in the replica's process, which keep their counter in its log if they are not told otherwise. */
    private static final List<String> SOFTWARE = List.of(DEFAULT, "hmac");

    public static final String COUNTER_DESCRIPTION =
            "Where ed25519 and hmac USIGs keep their counter: log (default; in the replica's log, requires"
                    + " --durability sync), synced (in a separate file, which each message waits for) or volatile (in"
                    + " memory: the replica rejoins after every stop, and the cluster is lost if more than f stop at once)."
                    + " With tpm: durable (default) or orderly (less wear, but a power failure loses the counter).";

    public static final String DESCRIPTION =
            "The USIG provider for minbft: ed25519 (default), hmac, or another on the class path, such as tpm.";

    /** What a cluster of that protocol has if nobody says otherwise. */
    public static Optional<UsigChoice> defaultFor(Protocol protocol) {
        return protocol == Protocol.MINBFT ? Optional.of(choice(DEFAULT, null)) : Optional.empty();
    }

    /** A cluster with that choice, which is there if and only if the protocol has USIGs; otherwise as usual. */
    public static Choices choices(Protocol protocol, Optional<UsigChoice> usig) {
        return usig.map(choice -> new Choices(protocol, Limits.defaults(), false, choice.provider(), choice.settings()))
                .orElseGet(() -> Choices.of(protocol));
    }

    /** The one that the replicas of a cluster have. */
    public static UsigChoice of(UsigConfig usigs) {
        return new UsigChoice(usigs.provider(), usigs.settings());
    }

    /** The one that was chosen; {@code name} and {@code counter} are null if nobody said. */
    public static Optional<UsigChoice> of(Protocol protocol, String name, String counter) {
        if (name == null && counter == null) {
            return defaultFor(protocol);
        }
        if (protocol != Protocol.MINBFT) {
            throw CliException.mistake(
                    "--usig and --counter require --protocol minbft; " + protocol.configName() + " needs no USIG");
        }
        UsigChoice choice = choice(name == null ? DEFAULT : name, counter);
        choice.find();
        return Optional.of(choice);
    }

    /** What operators have to know of a provider whose counter is in the replica's process. */
    public static Optional<String> warning(String provider) {
        return SOFTWARE.contains(provider)
                ? Optional.of("The USIGs are software: they guard against crashes, not against a compromised replica.")
                : Optional.empty();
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
