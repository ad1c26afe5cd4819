package dev.quorate.operator.backup;

import dev.quorate.core.Card;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.Restore;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.backup.SettingsFiles;
import dev.quorate.core.config.ChangeText;
import dev.quorate.crypto.PublicKey;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.usig.Enrolments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import picocli.CommandLine.Model.CommandSpec;

/** What {@code restore} says of the new cluster: what it has, what it lacks, and how to start it. */
record RestoreReport(CommandSpec spec, Path path, Optional<ClusterFolder> old, List<Card> cards) {
    /** @param isCut whether the user has given up the last batches */
    void print(Restore restore, Restore.Outcome outcome, boolean isCut, NumberRanges accepted) throws IOException {
        ClusterConfig config = outcome.config();
        printData(restore, outcome.position(), isCut);
        if (!accepted.isEmpty()) {
            say("You have accepted changed results at positions " + accepted + ".");
        }
        say("The new cluster has " + config.n() + " " + config.protocol().configName() + " replicas, and begins with "
                + config.epoch() + " after position " + config.epoch().begin().value()
                + ". A watch that resumes from the old cluster gets a gap.");
        List<String> settings = new SettingsFiles(path).names();
        if (!settings.isEmpty()) {
            say(Text.escape("Its settings, which its backups include, are " + String.join(" and ", settings) + "."));
        }
        printClients(restore.oldConfig(), config);
        printMissingKeys(config);
        warnOfOwner();
        new Enrolments(path).report(spec, config);
        say("Fingerprint: " + Fingerprint.of(config, path));
        say("Make sure that the old cluster never runs again. Then start:");
        String check = cards.isEmpty() ? "" : " --fingerprint THE-ONE-THAT-THE-OTHER-PARTIES-GOT";
        for (int number : outcome.replicas()) {
            say("  "
                    + Program.of(spec)
                            .startCommand(path, number)
                            .map(command -> command + check)
                            .orElse("replica " + number));
        }
    }

    private void printData(Restore restore, SequenceNumber position, boolean isCut) {
        say("Restored the data up to position " + position.value() + " into " + path + ".");
        if (isCut) {
            say("Later writes were discarded, although they may have been acknowledged.");
            return;
        }
        say("If the old cluster acknowledged later writes, they are lost.");
        if (position.isAfter(restore.checkpoint())) {
            ClusterConfig last = restore.oldConfig();
            say("That is ruled out only if the cluster last had " + last.n()
                    + " replicas, and the backups were read from at least " + StoppedStores.storesNeeded(last)
                    + " of their stores, all intact.");
        }
    }

    private void printClients(ClusterConfig ofBackups, ClusterConfig config) throws IOException {
        Optional<ClusterConfig> known = old.isPresent() ? Optional.of(old.get().config()) : Optional.empty();
        if (known.isEmpty()) {
            say("The clients are those of the backups, so revoke again each key that was revoked or replaced later.");
        } else if (known.get().epoch().number() > ofBackups.epoch().number()) {
            say("The clients are those of " + old.get().configFile() + ", which is newer than the backups.");
            ChangeText.ofClients(ofBackups, known.get()).forEach(line -> say("  " + line));
        }
        say("Clients keep their ids, and need the new cluster.yaml."
                + (cards.isEmpty() ? "" : " Only those on a card with a replica may back up."));
        for (Card card : cards) {
            card.key(Card.Role.CLIENT)
                    .flatMap(config::clientWithKey)
                    .ifPresent(id -> say("  " + card.name() + " is client " + id.value()));
        }
    }

    /** The keys on cards are with their parties. */
    private void printMissingKeys(ClusterConfig config) throws IOException {
        ClusterFolder folder = new ClusterFolder(path);
        Set<Integer> copied = Set.copyOf(folder.numbersOfKeys(Card.Role.CLIENT));
        List<PublicKey> onCards = cards.stream()
                .flatMap(card -> card.key(Card.Role.CLIENT).stream())
                .toList();
        NumberRanges clients = NumberRanges.NONE.with(config.clients().stream()
                .filter(client -> !copied.contains(client.id().value()) && !onCards.contains(client.key()))
                .mapToLong(client -> client.id().value()));
        if (!clients.isEmpty()) {
            say("The keys of these clients were not found, and stay with their owners: " + clients
                    + ". Revoke those that are lost.");
        }
        int count = cards.isEmpty() ? config.administrators().keys().size() : 0;
        long[] absent = IntStream.range(0, count)
                .filter(number -> Files.notExists(folder.administratorKey(number)))
                .asLongStream()
                .toArray();
        if (absent.length > 0) {
            say("The keys of these administrators were not found: " + NumberRanges.NONE.with(LongStream.of(absent))
                    + ".");
            if (count - absent.length < SignedChange.needed(config)) {
                Program.warn(
                        spec,
                        path + " has " + (count - absent.length) + " of the " + SignedChange.needed(config)
                                + " administrator keys that a reconfiguration needs. If the others are lost,"
                                + " the cluster can never be reconfigured: restore with --cards instead");
            }
        }
    }

    private void warnOfOwner() throws IOException {
        if (old.isPresent()
                && !Files.getOwner(path).equals(Files.getOwner(old.get().path()))) {
            String user = Files.getOwner(old.get().path()).getName();
            Program.warn(
                    spec,
                    path + " belongs to " + Files.getOwner(path).getName() + ", but the old directory to " + user
                            + ". If that user runs the replica: chown -R " + Text.quote(Path.of(user + ":")) + " "
                            + Text.quote(path));
        }
    }

    private void say(String line) {
        spec.commandLine().getOut().println(line);
    }
}
