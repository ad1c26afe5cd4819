package dev.quorate.operator.cli;

import dev.quorate.core.Address;
import dev.quorate.core.Card;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.config.ChangeText;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.files.TextFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;

/**
 * Shows what a party agrees to when it accepts a fingerprint.
 *
 * @param cards their keys are shown with their parties' names
 */
public record ClusterSummary(ClusterConfig config, Path folder, List<Card> cards) {
    private static final int MAX_SETTINGS_BYTES = 1 << 20;

    public void print(PrintWriter out) throws IOException {
        out.println(ClusterSummary.line(config));
        out.printf(
                "level %s, service version %s, signatures %s, fast reads %s%n",
                config.versions().level(),
                config.versions().service(),
                config.signatureScheme(),
                config.fastReads() ? "on" : "off");
        config.usig().ifPresent(usig -> out.println(Text.escape("USIG " + usig.provider() + " " + usig.settings())));
        printMembers(out);
        out.printf("A change needs %s.%n", ChangeText.signatures(config));
        config.limits().changed().forEach((limit, value) -> out.println("limit " + limit.configName() + "=" + value));
        printSettings(out);
        warnIfNotNew(out, config);
        out.printf("%nFingerprint: %s%n", Fingerprint.of(config, folder));
    }

    /** Whoever writes the file chooses the state with which a later epoch begins, and replicas fetch that state. */
    public static void warnIfNotNew(PrintWriter out, ClusterConfig config) {
        if (!config.epoch().isFirst()) {
            out.printf(
                    "This is not a new, empty cluster: it continues from data at position %d."
                            + " Accept that only for a running or a restored cluster.%n",
                    config.epoch().begin().value());
        }
    }

    private void printMembers(PrintWriter out) {
        for (ReplicaInfo replica : config.replicas()) {
            printMember(out, "replica " + replica.number(), replica.key(), "at " + Address.of(replica));
        }
        for (ClientInfo client : config.clients()) {
            String name = client.name().map(text -> "named " + text + " ").orElse("");
            printMember(
                    out,
                    "client " + client.id().value(),
                    client.key(),
                    name + (client.mayBackUp() ? "may back up" : ""));
        }
        List<PublicKey> administrators = config.administrators().keys();
        for (int place = 0; place < administrators.size(); place++) {
            printMember(out, "admin " + place, administrators.get(place), "");
        }
    }

    private void printMember(PrintWriter out, String member, PublicKey key, String more) {
        String owner = cards.stream()
                .filter(card -> card.keys().containsValue(key))
                .map(card -> " (" + card.name() + ")")
                .findFirst()
                .orElse("");
        out.println("%-10s %s%s %s"
                .formatted(member, key.encoded().toHex(), owner, more)
                .stripTrailing());
    }

    private void printSettings(PrintWriter out) throws IOException {
        List<String> files = Fingerprint.files(folder);
        for (String file : files.subList(1, files.size())) {
            TextFiles.read(folder.resolve(file), MAX_SETTINGS_BYTES)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .forEach(line -> out.println(Text.escape(file + ": " + line)));
        }
    }

    /** Says which files a party needs, and how it joins with them. */
    public static void sayHowToJoin(PrintWriter out, Path folder, String joinCommand, Fingerprint fingerprint)
            throws IOException {
        out.printf(
                "Each new party puts %s into its directory, confirms the fingerprint with the others, and runs:%n",
                Text.escape(String.join(" and ", Fingerprint.files(folder))));
        out.printf("  %s DIR --fingerprint %s%n", joinCommand, fingerprint);
    }

    /** What a cluster is like, in one line. */
    public static String line(ClusterConfig config) {
        String fault = config.usig().filter(UsigConfig::isSoftware).isPresent() ? "crash" : "be faulty";
        return "%s, %s: %d replicas, of which %d may %s"
                .formatted(config.protocol().configName(), config.epoch(), config.n(), config.f(), fault);
    }
}
