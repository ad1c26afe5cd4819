package dev.quorate.operator.usig;

import dev.quorate.core.Card;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Party;
import dev.quorate.core.runtime.EpochFile;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.usig.UsigContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The place of a USIG in a cluster directory, whatever its provider.
 *
 * @param number the N of {@code usig-N}; empty for a card that has not joined
 */
record UsigDirectory(ClusterFolder folder, OptionalInt number) {
    private static final Pattern NUMBERED = Pattern.compile("usig-(0|[1-9][0-9]{0,8})");

    /** Returns those that exist. */
    static List<UsigDirectory> in(Path path) throws IOException {
        ClusterFolder folder = new ClusterFolder(path);
        List<UsigDirectory> found = new ArrayList<>();
        if (PrivateFiles.exists(new Party(path).unnumberedUsig())) {
            found.add(new UsigDirectory(folder, OptionalInt.empty()));
        }
        if (PrivateFiles.exists(path)) {
            PrivateFiles.list(path).stream()
                    .map(file -> NUMBERED.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(match -> Integer.valueOf(match.group(1)))
                    .sorted()
                    .forEach(number -> found.add(new UsigDirectory(folder, OptionalInt.of(number))));
        }
        return found;
    }

    Path path() {
        return number.isPresent() ? folder.usigDirectory(number.getAsInt()) : new Party(folder.path()).unnumberedUsig();
    }

    UsigContext context(Map<String, String> settings) throws IOException {
        UsigContext context = new UsigContext(path(), settings);
        return number.isPresent() && PrivateFiles.exists(folder.configFile())
                ? context.forReplica(folder.config().clusterId(), number.getAsInt())
                : context;
    }

    /** Returns the provider and settings from the newest file that names them. The replica may have left, or gone on with PBFT. */
    Optional<UsigChoice> choice() throws IOException {
        Optional<MadeFor> note = MadeFor.in(path());
        Optional<ClusterConfig> config = number.isPresent() ? lastConfigWithIt() : Optional.empty();
        if (config.isPresent()
                && config.get().epoch().number() >= note.map(MadeFor::epoch).orElse(0L)) {
            return config.get().usig().map(UsigChoice::of);
        } else if (note.isPresent()) {
            return note.map(MadeFor::choice);
        }
        Party party = new Party(folder.path());
        Optional<Card.Usig> onCard = party.hasCard() ? party.card().usig() : Optional.empty();
        return onCard.map(usig -> new UsigChoice(usig.identity().provider(), usig.settings()));
    }

    private Optional<ClusterConfig> lastConfigWithIt() throws IOException {
        List<Path> files = new ArrayList<>(EpochFile.configurationsIn(folder));
        if (PrivateFiles.exists(folder.configFile())) {
            files.add(folder.configFile());
        }
        for (Path file : files.reversed()) {
            ClusterConfig config = ClusterConfig.load(file);
            if (config.usig().isPresent()
                    && config.replicaNumbered(number.getAsInt()).isPresent()) {
                return Optional.of(config);
            }
        }
        return Optional.empty();
    }
}
